/** Responses that HAProxy gives itself: `return`, `deny` and error files. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import type { Message } from '../../../messages/message.ts'
import { isReservedInReply } from '../../config/rules/reply-headers.ts'
import { bodyPattern } from '../../config/schema/base/health.ts'
import { given, headerFault, type Part } from '../draft/draft.ts'
import { constantOf } from '../draft/templates.ts'
import { valueOf } from './edits.ts'
import type { Line } from './lines.ts'
import {
  isFailure,
  noteUnsupported,
  readFile,
  unsupported,
  type Context,
  type Effect,
  type Page,
  type Scope,
} from './model.ts'

/** Largest body of a fixed response or a maintenance page. */
export const maxReplyBytes = 16_384
const isBody = new RegExp(bodyPattern)

export function fits(body: string, maxBytes: number): boolean {
  return isBody.test(body) && new TextEncoder().encode(body).length <= maxBytes
}

/** The page in an error file, which is a whole HTTP response; or why it cannot be used. */
export function readErrorFile(path: string, status: number, line: Line, { files, draft }: Context): Page | Message {
  const file = readFile(files, path)
  if (isFailure(file)) return file
  const end = /\r?\n\r?\n/.exec(file.text)
  const head = file.text.slice(0, end?.index)
  const body = end === null ? '' : file.text.slice(end.index + end[0].length)
  if (!new RegExp(`^HTTP/1\\.[01] ${status}\\b`).test(head) || !fits(body, 65_536)) {
    return haproxyMessages.errorFileInvalid({ path, status })
  }
  const headers = [...head.matchAll(/\n([^:\n]+):(.*)/g)].flatMap(([, name = '', value = '']) => {
    if (isReservedInReply(name)) return []
    const fault = headerFault(name, value.trim(), 'response')
    if (fault !== undefined) draft.note('skipped', line, fault)
    return fault === undefined ? [{ name, value: value.trim() }] : []
  })
  const contentType = /^content-type: *([!-~][ -~]{0,126})/im.exec(head)?.[1]!.trim() ?? 'text/html'
  return { line, body, contentType, headers: headers.length === 0 ? undefined : headers }
}

export const pageFields = ({ contentType, headers, body }: Page): Part => given({ contentType, headers, body })

/** A fixed response with the error file of its status, if there is one. */
export function errorResponse(status: number, { proxy, frontend }: Scope): Part {
  const page = proxy.errorPages.get(status) ?? frontend.errorPages.get(status)
  return page === undefined || !fits(page.body, maxReplyBytes) ? { status } : { status, ...pageFields(page) }
}

/**
 * Translates `return`, `deny` and `tarpit`. An untranslated part of the response gets a note; the request is never
 * forwarded.
 */
export function replyEffect([kind = '', ...args]: readonly string[], line: Line, scope: Scope): Effect {
  const { draft } = scope
  let status = kind === 'return' ? 200 : kind === 'tarpit' ? 500 : scope.isResponse ? 502 : 403
  let contentType: string | undefined
  let body: string | undefined
  let variables: true | undefined
  const responseRules: Part[] = []
  for (let i = 0; i < args.length; i++) {
    const word = args[i]!
    if (word === 'default-errorfiles') continue
    const value = args[++i] ?? ''
    if (/^(deny_)?status$/.test(word) && /^[2-5]\d\d$/.test(value)) status = Number(value)
    else if (word === 'content-type' && headerFault(word, value, 'response') === undefined) contentType = value
    else if (/^(lf-)?(string|file)$/.test(word)) {
      const file = word.endsWith('file') ? readFile(scope.files, value) : { text: value }
      if (isFailure(file)) draft.note('skipped', line, file)
      else if (!word.startsWith('lf-')) body = file.text
      else {
        const content = valueOf(file.text, line, scope)
        if (content === undefined) noteUnsupported(draft, line, `${word} ${value}`)
        body = content && (constantOf(content) ?? content)
        variables = constantOf(content ?? '') === undefined || undefined
      }
    } else if (word === 'hdr') {
      const text = args[++i] ?? ''
      const content = valueOf(text, line, scope)
      const fault = content === undefined ? unsupported(text) : headerFault(value, content, 'response')
      if (fault !== undefined) draft.note('skipped', line, fault)
      else if (value.toLowerCase() === 'content-type') contentType = text
      else responseRules.push({ setHeader: { name: value, value: content, append: true } })
    } else noteUnsupported(draft, line, `${word} ${value}`)
  }
  if (body !== undefined && !fits(body, maxReplyBytes)) {
    draft.note('skipped', line, haproxyMessages.replyTooLarge())
    body = variables = undefined
  }
  const respond =
    body === undefined && kind !== 'return'
      ? errorResponse(status, scope)
      : given({ status, contentType, body, variables })
  return {
    kind: 'reply',
    outcome: { base: `${kind === 'return' ? 'respond' : 'deny'}-${line.line}`, respond, responseRules },
  }
}
