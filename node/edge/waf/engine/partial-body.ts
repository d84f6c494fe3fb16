/** Makes the start of an oversized multipart body parsable: the library discards all parts of a body that does not end. */
import type { EngineRequest } from '../../../proxy/filters/waf/protocol.ts'

const multipartType = /^multipart\/form-data\s*;(?:.*?[;\s])??boundary="?([^";]+)/i

/** The body with a closing delimiter (RFC 2046 §5.1.1), and without a last part that is cut off in its headers. */
export function closedBody({ headers, body }: EngineRequest): Buffer {
  const type = headers.find(([name]) => name === 'content-type')?.[1] ?? ''
  const boundary = multipartType.exec(type)?.[1]?.trimEnd()
  if (boundary === undefined) return body
  const delimiter = `\r\n--${boundary}`
  const last = body.lastIndexOf(delimiter, undefined, 'latin1')
  const end = last < 0 || body.includes('\r\n\r\n', last) ? body.length : last
  return Buffer.concat([body.subarray(0, end), Buffer.from(`${delimiter}--\r\n`, 'latin1')])
}
