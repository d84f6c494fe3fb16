/** Adapts valid multipart requests that the library's parser would refuse. The member gets them unchanged. */
import type { EngineRequest } from '../../filter/protocol.ts'
import { boundaryOfType, UploadForm } from '../../filter/upload-form.ts'

type Headers = EngineRequest['headers']

const multipartType = /^multipart\/form-data\s*;(?:.*?[;\s])??boundary="?([^";]+)/i

/** The library takes neither a quoted boundary nor a charset before it. Any other spelling is left for it to judge. */
export function withPlainBoundary(headers: Headers): Headers {
  return headers.map((header) => {
    const value = header[0] === 'content-type' ? boundaryOfType(header[1]) : undefined
    return value === undefined ? header : ['content-type', `multipart/form-data; boundary=${value}`]
  })
}

/**
 * The start of a body with a closing delimiter (RFC 2046 §5.1.1), without a last part that is cut off in its headers.
 * The library discards all parts of a body that does not end.
 */
export function closedBody(headers: Headers, body: Buffer): Buffer {
  const type = headers.find(([name]) => name === 'content-type')?.[1] ?? ''
  const value = multipartType.exec(type)?.[1]?.trimEnd()
  if (value === undefined) return body
  const delimiter = `\r\n--${value}`
  const last = body.lastIndexOf(delimiter, 'latin1')
  const end = last < 0 || body.includes('\r\n\r\n', last) ? body.length : last
  return Buffer.concat([body.subarray(0, end), Buffer.from(`${delimiter}--\r\n`, 'latin1')])
}

/** A copy with spaces for the contents of files. The library would show them to the rules as part of `REQUEST_BODY`. */
export function withBlankFiles(headers: Headers, body: Buffer): Buffer {
  const boundary = boundaryOfType(headers.find(([name]) => name === 'content-type')?.[1] ?? '')
  if (boundary === undefined) return body
  const blanked = Buffer.from(body)
  new UploadForm(boundary, (start, end) => blanked.fill(' ', start, end)).add(body)
  return blanked
}
