/** Log lines and audit entries as syslog messages. A message is a string with one character per byte. */
import type { AuditEntry } from '../../../state/types.ts'
import type { CollectorSettings, LogKind } from '../values.ts'

/** RFC 5424 §6.2.1. */
export const severities = { error: 3, warn: 4, notice: 5, info: 6, debug: 7 } as const

/** Lines that share a header. The collectors' queues share the object. */
export interface Batch {
  readonly log: 'access' | 'system'
  readonly severity: number
  readonly atEpochMs: number
  /** Each line ends with a line feed. */
  readonly data: Buffer
  readonly lines: number
}

type Settings = Pick<CollectorSettings, 'format' | 'facility' | 'maxMessageBytes'>

export function accessBatch(piece: Buffer, atEpochMs: number): Batch {
  let lines = 0
  for (let at = piece.indexOf(0x0a); at >= 0; at = piece.indexOf(0x0a, at + 1)) lines++
  return { log: 'access', severity: severities.info, atEpochMs, data: Buffer.from(piece), lines }
}

/** `line` may be truncated, so it is not parsed as JSON. */
export function systemBatch(line: string, nowEpochMs: number): Batch {
  const [, level = 'info', time = ''] = /^\{"level":"(debug|info|warn|error)","time":"([^"]+)"/.exec(line) ?? []
  const severity = severities[level as keyof typeof severities]
  return {
    log: 'system',
    severity,
    atEpochMs: Date.parse(time) || nowEpochMs,
    data: Buffer.from(`${line}\n`),
    lines: 1,
  }
}

/** No byte order mark follows it, because the JSON parsers of collectors reject one. */
function header(
  { format, facility }: Settings,
  severity: number,
  atEpochMs: number,
  node: string,
  log: LogKind,
): string {
  const [priority, date] = [`<${facility * 8 + severity}>`, new Date(atEpochMs)]
  if (format !== 'haproxy') return `${priority}1 ${date.toISOString()} ${node || '-'} haechi - ${log} - `
  const [, month, , , clock] = date.toString().split(' ')
  // Readers of HAProxy's log select it by the tag, and cannot read the other logs.
  const tag = log === 'access' ? 'haproxy' : `haechi-${log}`
  return `${priority}${month} ${String(date.getDate()).padStart(2)} ${clock} ${tag}[${process.pid}]: `
}

export function messagesOf(
  { log, severity, atEpochMs, data, lines }: Batch,
  node: string,
  settings: Settings,
): string[] {
  const head = header(settings, severity, atEpochMs, node, log)
  return data
    .toString('latin1')
    .split('\n', lines)
    .map((line) => head + truncated(line, settings.maxMessageBytes - head.length))
}

/** Never cuts inside a UTF-8 sequence. */
function truncated(bytes: string, limit: number): string {
  if (bytes.length <= limit) return bytes
  let end = limit
  while ((bytes.charCodeAt(end) & 0xc0) === 0x80) end--
  return bytes.slice(0, end)
}

/** An entry that is too long becomes several messages, each valid JSON with a part of `detail`. */
export function auditMessagesOf(entry: AuditEntry, settings: Settings): string[] {
  const { index, atEpochMs, actor, action, revision, detail } = entry
  const head = header(settings, severities.notice, atEpochMs, actor.node, 'audit')
  const fields = { index, user: actor.name, from: actor.from, action, revision }
  const message = (more: object): string =>
    Buffer.from(head + JSON.stringify({ ...fields, ...more })).toString('latin1')
  const whole = message({ detail })
  if (whole.length <= settings.maxMessageBytes) return [whole]
  const room = Math.max(64, settings.maxMessageBytes - message({ part: 99_999, parts: 99_999, detail: '' }).length)
  const parts = ['']
  let used = 0
  for (const character of detail) {
    const bytes = Buffer.byteLength(JSON.stringify(character)) - 2
    if (used + bytes > room) {
      parts.push('')
      used = 0
    }
    parts[parts.length - 1] += character
    used += bytes
  }
  return parts.map((text, at) => message({ part: at + 1, parts: parts.length, detail: text }))
}
