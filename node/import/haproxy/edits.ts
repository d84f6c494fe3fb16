/** HAProxy actions that change headers and paths. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import { importsMessages } from '../../../messages/en/imports.ts'
import type { Message } from '../../../messages/message.ts'
import { constantOf, escapeDollars } from '../draft/templates.ts'
import { dropsAltSvc } from '../draft/alt-svc.ts'
import { groupsOf, headerFault, patternFault, type Part } from '../draft/draft.ts'
import { isHarmlessHeader } from '../draft/lost-headers.ts'
import { cookieFlagsOf } from './cookie-flags.ts'
import { readFormat } from './expressions.ts'
import { includesHeader, removedPattern } from './header-patterns.ts'
import { conditional, type Line } from './lines.ts'
import {
  isFailure,
  noteUnsupported,
  unsupported,
  type Change,
  type Effect,
  type HeaderEdit,
  type Outcome,
  type Scope,
} from './model.ts'

const uniqueId = /^%(ID|\[unique-id\]|\[uuid(\(4?\))?\])$/

/** Expressions that describe the request, the connection or the user, and hold no verdict. */
const descriptive = new RegExp(
  String.raw`^(?:ssl_\w+|date\w*|path\w*|url|query|method|base|capture\.req\.(?:uri|method)|req\.ver|unique-id|uuid` +
    String.raw`|src\b|dst\b|hostname|[fb]e_name|fc_http_major|http_auth_user)(?:\([^)]*\))?` +
    String.raw`(?:,(?:hex|base64|sha[12]|lower|upper|url_enc|http_date|[ul]time)(?:\([^)]*\))?)*$`,
)

/** Whether a rule puts only such expressions into a header, and does so for every request. */
function onlyDescribes(format: string, line: Line): boolean {
  if (line.hasVariables === true || !format.includes('%') || conditional(line.words).condition.length > 0) return false
  return [...format.matchAll(/\[([^[\]]*)\]/g)].every(([, expression]) => descriptive.test(expression!))
}

/** A log-format string as a header value. undefined: it has an expression that Haechi has no variable for. */
export function valueOf(format: string, line: Line, scope: Scope): Pick<HeaderEdit, 'value' | 'variables'> | undefined {
  const sample = readFormat(format, scope, line)
  if (line.hasVariables === true || isFailure(sample)) return undefined
  const value = constantOf(sample.template)
  return value === undefined ? { value: sample.template, variables: true } : { value }
}

/** Request rules apply last to first, response rules first to last; in both the last one wins, unless it appends. */
export function withEdit(outcome: Outcome, edit: HeaderEdit): Outcome {
  const edits = outcome.edits ?? []
  const covers = (one: HeaderEdit, other: HeaderEdit): boolean =>
    one.side === other.side &&
    other.isPattern !== true &&
    includesHeader(one.isPattern ? `headers:${one.name}` : `header:${one.name.toLowerCase()}`)(other.name)
  // `http-after-response` of a backend follows `http-response` of its frontend.
  const later = edits.filter((one) => edit.side === 'Request' || (edit.membersOnly && !one.membersOnly))
  if (later.some((one) => (one.append ?? one.statuses) === undefined && covers(one, edit))) return outcome
  // Of the entries that replace a header for a status, Haechi applies the first.
  if (edit.side === 'Request' || (edit.statuses !== undefined && edit.append !== true))
    return { ...outcome, edits: [edit, ...edits] }
  const kept = edits.filter((one) => edit.append === true || later.includes(one) || !covers(edit, one))
  return { ...outcome, edits: [...kept, edit] }
}

export const setByHaechi = (name: string): Message => haproxyMessages.headerSetByHaechi({ name })

const unchanged = (outcome: Outcome): Outcome => outcome

/** An action that is not carried out, although later conditions would see its result. */
export function omitted(subject: string): Change {
  return { kind: 'change', subject, apply: unchanged, fallback: unchanged }
}

/** `set-header`, `add-header` and `del-header`. */
export function headerEffect([kind = '', name = '', ...rest]: readonly string[], line: Line, scope: Scope): Effect {
  const { draft, isResponse, bind, listener, marks } = scope
  const side = isResponse ? 'Response' : 'Request'
  const lower = name.toLowerCase()
  const subject = isResponse ? '' : `header:${lower}`
  const format = rest.join(' ')
  const isRemoval = kind === 'del-header'
  const isAfterResponse = line.words[0] === 'http-after-response'
  const membersOnly = (isResponse && !isAfterResponse) || undefined
  const reach = isAfterResponse ? { coversReplies: true as const } : {}
  const pattern = line.hasVariables === true ? undefined : removedPattern([kind, name, ...rest])
  if (pattern !== undefined) {
    const apply = (outcome: Outcome): Outcome =>
      withEdit(outcome, { side, name: pattern, isPattern: true, membersOnly })
    if (isResponse) return { kind: 'change', apply, fallback: unchanged, ...reach }
    for (const own of ['X-Forwarded-For', 'X-Forwarded-Proto'].filter(includesHeader(`headers:${pattern}`)))
      draft.note('differs', line, setByHaechi(own))
    return { kind: 'change', subject: `headers:${pattern}`, apply }
  }
  if (isRemoval && rest.length > 0 && format !== '-m str') {
    if (!isResponse) return { kind: 'block', why: unsupported(`${kind} ${format}`) }
    noteUnsupported(draft, line, `${kind} ${format}`)
    return { kind: 'none' }
  }
  if (!isResponse && !isRemoval && uniqueId.test(format)) listener.requestId ??= name
  if (!isResponse && lower === listener.requestId?.toLowerCase()) {
    draft.note('differs', line, haproxyMessages.requestIdFormat())
    return omitted(subject)
  }
  const value = isRemoval ? {} : valueOf(format.trim(), line, scope)
  if (!isResponse && (lower === 'x-forwarded-for' || lower === 'x-forwarded-proto')) {
    const written = lower === 'x-forwarded-for' ? '${client_ip}' : bind.tls === undefined ? 'http' : 'https'
    const isSame = isRemoval || value?.value === written
    if (isSame || lower === 'x-forwarded-for') draft.note(isSame ? 'needless' : 'skipped', line, setByHaechi(name))
    if (lower === 'x-forwarded-for') return omitted(subject)
    // Another value is reported only if a request with it reaches a member; many are redirected.
    return {
      kind: 'change',
      subject,
      apply: (outcome) => ({ forwardedProto: { line, isSame }, ...outcome }),
      fallback: unchanged,
    }
  }
  if (!isResponse && lower === 'host' && !isRemoval) return hostEffect(value ?? {}, line)
  if (isResponse && value?.value !== undefined) {
    // Clients ignore Alt-Svc for HTTP/3 on a cleartext bind, which often shares its frontend with the TLS bind.
    const isIgnored = lower === 'alt-svc' && bind.tls === undefined && scope.frontend.binds.some(({ isQuic }) => isQuic)
    const own = { port: bind.port, http3: bind.http3 === true }
    if (isIgnored || dropsAltSvc({ name, value: value.value }, own, line, draft)) return { kind: 'none' }
  }
  const fault = headerFault(name, value?.value, isResponse ? 'response' : 'request')
  const isTested = !isResponse && marks.isTested(lower, line)
  const mayBeLost = isResponse || (!isTested && (isRemoval || isHarmlessHeader(lower) || onlyDescribes(format, line)))
  if (!mayBeLost && (fault !== undefined || value === undefined)) {
    return { kind: 'block', why: importsMessages.headerMayBeMark({ name }) }
  }
  if (fault !== undefined) {
    draft.note('skipped', line, fault)
    return omitted(subject)
  }
  // Members trust a header that the proxy overwrites, so the client's own must never reach them.
  const isGuard = !isResponse && kind !== 'add-header'
  const fallback = isGuard ? (outcome: Outcome): Outcome => withEdit(outcome, { side, name }) : unchanged
  if (value === undefined) {
    noteUnsupported(draft, line, format)
    return { kind: 'change', subject, apply: fallback, fallback }
  }
  const append = kind === 'add-header' ? { append: true as const } : {}
  const apply: Change['apply'] = (outcome) =>
    withEdit(outcome, { side, name, ...value, ...append, statuses: scope.statuses, membersOnly })
  return { kind: 'change', subject, apply, ...reach, ...(mayBeLost ? { fallback } : {}) }
}

function hostEffect({ value: host, variables }: Pick<HeaderEdit, 'value' | 'variables'>, line: Line): Effect {
  if (host === '${http_host}') return { kind: 'none' }
  // The Host header selects a site of the member, so a client must not choose it where HAProxy fixed it.
  if (
    host === undefined ||
    !/^[A-Za-z0-9]([A-Za-z0-9.-]{0,251}[A-Za-z0-9])?(:[1-9][0-9]{0,4})?$/.test(
      variables ? host.replace(/\$\{[^}]*\}/g, '1') : host,
    )
  ) {
    return { kind: 'block', why: unsupported(line.words.slice(1, 4).join(' ')) }
  }
  return {
    kind: 'change',
    subject: 'header:host',
    apply: (outcome) => ({ ...outcome, rewrite: { host, ...outcome.rewrite } }),
  }
}

/** The usual forms of `http-response replace-header`: a new prefix of Location, and flags for cookies. */
export function responseRewrite(
  [, name = '', from = '', to = '']: readonly string[],
  level: number | undefined,
): Change | undefined {
  const change = (make: (old: Outcome['rewriteResponse']) => Part): Change => ({
    kind: 'change',
    apply: (outcome) => ({
      ...outcome,
      rewriteResponse: { ...outcome.rewriteResponse, ...make(outcome.rewriteResponse) },
    }),
    fallback: unchanged,
  })
  const [, oldPrefix] = /^\^?((?:[\w:/.-]|\\[./])+)\(\.\*\)\$?$/.exec(from) ?? []
  const [, newPrefix] = /^([\w:/.-]*)\\1$/.exec(to) ?? []
  if (name.toLowerCase() === 'location' && oldPrefix !== undefined && newPrefix !== undefined) {
    return change((old) => ({
      location: [...(old?.location ?? []), { from: oldPrefix.replaceAll('\\', ''), to: newPrefix }],
    }))
  }
  const flags = name.toLowerCase() === 'set-cookie' ? cookieFlagsOf(from, to, level) : undefined
  return flags && change(flags)
}

const asReplacement = (text: string): string => escapeDollars(text).replace(/\\(\d)/g, '$$$1')

function pathRewrite(kind: string, from: string, to: string): { regex: string; replacement: string } | undefined {
  // The whole path is replaced, wherever the expression matched.
  if (kind !== 'set-path') {
    return to.includes('%[') ? undefined : { regex: `^.*?(?:${from}).*$`, replacement: asReplacement(to) }
  }
  const prefixed = /^(\/[^%]*)(%\[path\])?$/.exec(from)
  if (prefixed !== null) {
    return { regex: '^(/.*)$', replacement: asReplacement(prefixed[1]!) + (prefixed[2] ? '$1' : '') }
  }
  const call = /^%\[path,regsub\((?:"([^"]*)"|'([^']*)'|([^,()]*)),["']?([^,()"']*)["']?(?:,(g?i?))?\)\]$/.exec(from)
  const pattern = call?.[1] ?? call?.[2] ?? call?.[3]
  if (call === null || pattern === undefined || (call[5]?.includes('g') === true && !pattern.startsWith('^'))) {
    return undefined
  }
  const flags = call[5]?.includes('i') === true ? '(?i)' : ''
  if (call[4] !== '') return { regex: flags + pattern, replacement: asReplacement(call[4]!) }
  // A replacement cannot be empty, so the rest of the path is matched and put back.
  return { regex: `${flags}(?:${pattern})(.*)$`, replacement: `$${groupsOf(pattern) + 1}` }
}

/** A route has one rewrite of its target. */
function rewriting(rewrite: Part): Change {
  const apply = (outcome: Outcome): Outcome | undefined =>
    (outcome.rewrite?.['regex'] ?? outcome.rewrite?.['target']) === undefined
      ? { ...outcome, rewrite: { ...outcome.rewrite, ...rewrite } }
      : undefined
  return { kind: 'change', subject: 'path', apply }
}

/** A rewrite whose result is a log-format string. */
function targetRewrite(kind: string, from: string, to: string, line: Line, scope: Scope): Change | undefined {
  const isReplacement = kind === 'replace-path'
  const sample = readFormat(isReplacement ? to : from, scope, line)
  if (kind === 'replace-uri' || isFailure(sample)) return undefined
  const template = kind === 'set-query' ? `\${path}?${sample.template}` : sample.template
  const hasQuery = /\?|\$\{request_uri\}/.test(template)
  if (!/^(\/|\\\d|\$\{(path|request_uri|map\.))[!-"$-~]*$/.test(template)) return undefined
  if (!kind.endsWith('-path')) return rewriting({ target: hasQuery ? template : `${template}?` })
  if (hasQuery || (isReplacement && patternFault(from) !== undefined)) return undefined
  return rewriting(isReplacement ? { regex: from, target: template.replace(/\\(\d)/g, '$$$1') } : { target: template })
}

/** Whether every match has a space, as with a pattern for the request line that was carried over from `reqrep`. */
function needsSpace(pattern: string): boolean {
  if (patternFault(pattern) !== undefined || /\[\^?\]|\[:/.test(pattern)) return false
  const outer = pattern
    .replace(/\\[^ ]/g, 'x')
    .replace(/\[[^\]]*\]/g, 'x')
    .replace(/\([^()]*\)/g, 'x')
  return !/[|()]/.test(outer) && / (?![*?{])/.test(outer)
}

/**
 * An action that sets the path or the query. A rewrite can confine clients to a part of a site, so a lost one
 * blocks.
 */
export function pathEffect(
  [kind = '', from = '', to = '', ...more]: readonly string[],
  line: Line,
  scope: Scope,
): Effect {
  const lost = { kind: 'block', why: unsupported(`${kind} ${from}`) } as const
  if (more.length > 0 || line.hasVariables === true) return lost
  if (kind.startsWith('replace-') && needsSpace(from)) {
    scope.draft.note('needless', line, haproxyMessages.patternNeedsSpace())
    return { kind: 'none' }
  }
  const rewrite = /^set-(pathq|query|uri)$/.test(kind) ? undefined : pathRewrite(kind, from, to)
  if (rewrite === undefined) return targetRewrite(kind, from, to, line, scope) ?? lost
  const fault = patternFault(rewrite.regex)
  if (fault !== undefined) return { kind: 'block', why: fault }
  const groups = groupsOf(rewrite.regex)
  const hasBadGroup = [...rewrite.replacement.matchAll(/\$(\d)/g)].some(([, group]) => Number(group) > groups)
  if (hasBadGroup || !/^[/$][!-"$->@-~]*$/.test(rewrite.replacement)) return lost
  // `replace-uri` sees the query too; the result is the same only if the last group carries it to the end.
  if (kind === 'replace-uri' && !(/\(\/?\.\*\)\??\$?$/.test(from) && to.endsWith(`\\${groups}`))) return lost
  return rewriting(rewrite)
}

/** Converts the `req…` and `rsp…` directives of HAProxy 1 to current actions. undefined: there is no equivalent. */
export function modernAction([keyword = '', first = '', second = '']: readonly string[]): string[] | undefined {
  if (/^(req|rsp)add$/.test(keyword)) {
    const [, name, value = ''] = /^([^:\s]+):\s*(.*)$/.exec(first) ?? []
    return name === undefined ? undefined : ['add-header', name, value.replaceAll('%', '%%')]
  }
  if (/^(req|rsp)i?del$/.test(keyword)) {
    const [, name] = /^\^([\w-]+)(?::\s?(?:\.\*)?)?$/.exec(first) ?? []
    return name === undefined ? undefined : ['del-header', name]
  }
  const [, host] = /^Host: *([\w.:-]+)$/i.exec(second) ?? []
  if (keyword === 'reqirep' && /^\^Host:( ?\.\*\$?)?$/i.test(first) && host !== undefined)
    return ['set-header', 'Host', host]
  // `^([^ ]*) /old/(.*)` to `\1 /new/\2`: the method, then the path.
  const [, from] = /^\^\(\[\^\\? :?\]\*\)\\? (\/.*\(\.\*\))$/.exec(first) ?? []
  const [, to] = /^\\1\\? (\/[^ ]*)$/.exec(second) ?? []
  if (keyword !== 'reqrep' || from === undefined || to === undefined) return undefined
  return ['replace-uri', `^${from}`, to.replace(/\\([2-9])/g, (_, group: string) => `\\${Number(group) - 1}`)]
}
