/** A monitor's `send` and `recv` strings as the fields of a health check. Pure. */
import { given, patternFault, type Part } from '../../draft/draft.ts'
import { bytesPattern } from '../../../config/schema/base/protocol-check.ts'

const isBytes = new RegExp(bytesPattern)
const lineEnd = String.raw`\r\n`

/** An HTTP check, if `recv` tests nothing but the status and the request is plain. */
export function httpCheck(send: string, recv: string): Part | undefined {
  const expectStatus = recv === '' ? '200-599' : statusOf(recv)
  const [first = '', ...lines] = send.split(/(?:\\r)?\\n/)
  while (lines.at(-1) === '') lines.pop()
  const [, method, path] = /^(GET|HEAD|OPTIONS) (\/[!-[\]-~]*)(?: HTTP\/1\.[01])? ?$/.exec(first) ?? []
  if (expectStatus === undefined || path === undefined) return undefined
  if (!lines.every((line) => /^(host|connection): *[\w.:-]* ?$/i.test(line))) return undefined
  const host = lines
    .find((line) => /^host:/i.test(line))
    ?.slice('host:'.length)
    .trim()
  return given({ method: method === 'GET' ? undefined : method, path, host: host || undefined, expectStatus })
}

function statusOf(recv: string): string | undefined {
  if (/^200( OK)?$/i.test(recv)) return '200'
  return /^\^?HTTP\/1\\?\.(?:[01.]|\[01\]|\(0\|1\)) ([2-5]\d\d)(?: [a-z ]+)?$/i.exec(recv)?.[1]
}

/** BIG-IP completes a request that lacks the empty line after its headers. */
export function completeRequest(send: string): string {
  if (send === '' || /\\n(\\r)?\\n/.test(send)) return send
  return send + lineEnd.repeat(send.endsWith(String.raw`\n`) ? 1 : 2)
}

export function canSend(send: string): boolean {
  return send.length <= 1024 && isBytes.test(send)
}

/** A send/expect check, whose pattern sees the headers and the body, as `recv` does. undefined: it cannot be written. */
export function stepCheck(send: string, recv: string): Part | undefined {
  const pattern = recv === '' ? undefined : `(?i)${recv}`
  if (pattern !== undefined && (recv.includes('[[:') || patternFault(pattern) !== undefined)) return undefined
  return send + recv === '' ? {} : { steps: [given({ send: send || undefined, pattern })] }
}
