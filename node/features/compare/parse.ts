/** Reads a request from one line of an access log or URL list. Each character of a line is one byte. */
import { maxTargetBytes } from '../../observe/access-log/access-line.ts'
import { parseJson } from '../../base/json/parse.ts'
import { jsonFieldsOf } from './json-fields.ts'
import { maxLineBytes } from './lines.ts'

/** A field is undefined where the line does not state it. */
export interface LoggedRequest {
  readonly method: string
  /** Path and query, as the client sent them. */
  readonly target: string
  readonly host?: string | undefined
  readonly scheme?: string | undefined
  readonly listener?: string | undefined
  readonly referer?: string | undefined
  readonly userAgent?: string | undefined
}

/** Why a line is not sent: it is not understood (`unread`), or left out on purpose (`skipped`). */
export interface Omission {
  readonly kind: 'unread' | 'skipped'
  readonly reason: string
}

type Parsed = LoggedRequest | Omission

const unread = (reason: string): Omission => ({ kind: 'unread', reason })
export const skipped = (reason: string): Omission => ({ kind: 'skipped', reason })
export const hostPattern: RegExp = /^(?:[\w.*-]{1,254}|\[[\da-f:.]{2,45}\])(?::\d{1,5})?$/i

const quoted = String.raw`"((?:[^"\\]|\\.)*)"`
// The log patterns are not anchored, so that any syslog prefix is accepted.
const combinedPattern = new RegExp(String.raw`\[\d[^\]]{15,35}\] ${quoted} (?:\d{3}|-) \S+(?: ${quoted} ${quoted})?`)
const haproxyPattern = /\[\d[^\]]{15,35}\] (\S+?)(~?) \S+ (?:[-+]?\d+\/){4}[-+]?\d+ [^{"]*(?:\{([^}]*)\}[^"]*)?"([^"]*)/
/** A line of a JSON array or of an indented record. */
const jsonFragmentPattern = /^(?:[[\]{}],?$|\[? *\{ *"|"[^"]*" *:)/
const listPattern = /^(?:([A-Z]{3,20})[ \t]+)?((?:[Hh][Tt][Tt][Pp][Ss]?:\/)?\/[^ \t]*)(?: HTTP\/[\d.]+)?$/

/** @param hostCapture position of Host among HAProxy's captured request headers, from 1 */
export function parseLine(raw: string, hostCapture?: number): Parsed {
  if (raw.length > maxLineBytes) return unread('line longer than 64 KiB')
  // Not trim(): it would remove the byte A0, which ends many UTF-8 characters.
  const line = raw.replace(/^(?:\xef\xbb\xbf)?[ \t]*/, '').replace(/(?<![ \t])[ \t]+$/, '')
  if (line === '' || line.startsWith('#')) return skipped('empty line or comment')
  const listed = listPattern.exec(line.replace(/^"([^"]*)"$/, '$1'))
  if (listed !== null) return validate({ method: listed[1] ?? 'GET', target: listed[2]!.split('#')[0]! })
  const json = /^[^"{]*(\{ *".*\})$/.exec(line)
  if (json !== null) return parseJsonLine(json[1]!)
  const haproxy = haproxyPattern.exec(line)
  if (haproxy !== null) {
    return parseRequestLine(
      haproxy[4]!.replaceAll(/#([\dA-F]{2})/g, (_, hex: string) => byteOf(hex)),
      {
        listener: haproxy[1],
        scheme: haproxy[2] === '~' ? 'https' : 'http',
        host: hostCapture === undefined ? undefined : haproxy[3]?.split('|')[hostCapture - 1] || undefined,
      },
    )
  }
  const combined = combinedPattern.exec(line)
  if (combined === null) {
    return jsonFragmentPattern.test(line)
      ? unread('JSON must have one complete record per line; convert it with jq -c')
      : unread('not a URL or an HTTP access log line')
  }
  // Apache's vhost_combined starts with the server's name and port.
  const virtualHost = /(?:^| )([\w.-]+:\d+) [\da-f.:]+ \S+ \S+ $/.exec(line.slice(0, combined.index))
  return parseRequestLine(unescapeField(combined[1]) ?? '', {
    host: virtualHost?.[1]?.replace(/:(?:80|443)$/, ''),
    referer: unescapeField(combined[2]),
    userAgent: unescapeField(combined[3]),
  })
}

const byteOf = (hex: string): string => String.fromCharCode(Number.parseInt(hex, 16))
const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', v: '\v' }

function unescapeField(text: string | undefined): string | undefined {
  if (text === '-') return undefined
  return text?.replaceAll(/\\(x[\da-fA-F]{2}|["\\nrtbv])/g, (_, code: string) =>
    code.length === 3 ? byteOf(code.slice(1)) : (escapes[code] ?? code),
  )
}

function parseJsonLine(text: string): Parsed {
  // Without `escape=json`, nginx writes bytes as \xHH.
  const json = text.replaceAll(/\\[\\x]/g, (escape) => (escape === '\\x' ? '\\u00' : escape))
  const record = parseJson(json) as Record<string, unknown> | undefined
  if (record === undefined) return unread('invalid JSON')
  const { line = '', method, target, path, query, scheme, host, ...rest } = jsonFieldsOf(record)
  // Haechi's own log has `target`, and `tls` in place of a scheme.
  const isOwn = 'target' in record
  if (isOwn && target?.length === maxTargetBytes) return unread('truncated or invalid request line')
  const implied = isOwn ? (record['tls'] ? 'https' : 'http') : undefined
  const fields = { ...rest, host: host === '_' ? undefined : host, scheme: scheme?.toLowerCase() ?? implied }
  if (line.includes(' ')) return parseRequestLine(line, fields)
  // nginx's $uri is decoded.
  const start = target ?? path?.replaceAll(' ', '%20')
  if (method === undefined || start === undefined) return unread('JSON without a request line, or a method and URI')
  const end = query === undefined || target !== undefined || start.includes('?') ? '' : query.replace(/^\??/, '?')
  return validate({ ...fields, method, target: start + end })
}

function parseRequestLine(text: string, fields: Omit<LoggedRequest, 'method' | 'target'>): Parsed {
  const parts = /^([^ ]+) ([^ ]+) HTTP\/[\d.]+$/.exec(text)
  if (parts === null) return unread('truncated or invalid request line')
  return validate({ ...fields, method: parts[1]!, target: parts[2]! })
}

/** Splits an absolute URL without `URL`, which would normalize the path. */
function validate(logged: LoggedRequest): Parsed {
  const url = /^(https?):\/\/(?:[^/?]*@)?([^/?]*)\/?(.*)$/is.exec(logged.target)
  const request =
    url === null
      ? logged
      : { ...logged, scheme: logged.scheme ?? url[1]!.toLowerCase(), host: url[2]!, target: `/${url[3]!}` }
  if (!/^[A-Z-]{3,20}$/.test(request.method)) return unread('invalid method')
  if (!/^\/[!-~\x80-\xff]*$/.test(request.target)) return unread('target is not a path')
  if (request.host !== undefined && !hostPattern.test(request.host)) return unread('invalid host')
  if (/[^\t -~\x80-\xff]/.test(`${request.referer}${request.userAgent}`)) return unread('invalid Referer or User-Agent')
  return request
}
