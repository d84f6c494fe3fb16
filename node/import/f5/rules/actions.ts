/** Actions that policies and iRules share. Each function returns undefined if a route cannot express the action. Pure. */
import { constantOf } from '../../draft/templates.ts'
import { given, headerFault, type Part } from '../../draft/draft.ts'
import { type Action, type HeaderEdit } from './program.ts'

/** Routes escape the values of other variables, which a BIG-IP does not. */
const isUrlTemplate = (text: string): boolean =>
  /^[!-~]{1,2000}$/.test(text) && !/\$\{(header|cookie)\.|[?#].*\$\{(request_uri|path)\}|\$\{request_uri\}./.test(text)

export function redirectTo(location: string, status: number, headers?: Part): Action | undefined {
  if (![301, 302, 303, 307, 308].includes(status) || !isUrlTemplate(location)) return undefined
  if (!/^(https?:\/\/|\/(?!\/)|\$\{path\})/.test(location)) return undefined
  return { kind: 'reply', fields: given({ redirect: { status, location, keepQuery: false }, headers }) }
}

export function rewriteTo(part: 'uri' | 'path' | 'host', value: string): Action | undefined {
  if (part === 'host') return /^\w[\w.-]*\w(:\d+)?$/.test(value) ? { kind: 'rewrite', field: 'host', value } : undefined
  const hasQuery = /\?|\$\{request_uri\}/.test(value)
  if (!isUrlTemplate(value) || !/^\/[^#]*$/.test(value) || (part === 'path' && hasQuery)) return undefined
  return { kind: 'rewrite', field: 'target', value: part === 'uri' && !hasQuery ? `${value}?` : value }
}

export function editHeader(
  { side, verb, name, value }: { side: HeaderEdit['side']; verb: string; name: string; value: string },
  scheme: string,
): Action | undefined {
  if (verb !== 'insert' && verb !== 'replace' && verb !== 'remove') return undefined
  const lower = side === 'request' ? name.toLowerCase() : ''
  if (lower === 'host' && verb === 'replace') return rewriteTo('host', value)
  if (lower === 'x-forwarded-for' && (verb === 'remove' || value === '${client_ip}')) return { kind: 'forwardedFor' }
  if (lower === 'x-forwarded-proto' && (verb === 'remove' || value === scheme)) return { kind: 'forwardedProto' }
  return headerFault(name, value, side) === undefined ? { kind: 'header', side, verb, name, value } : undefined
}

/** The `headers` of a route with the combined effect of the edits. */
export function headersOf(edits: readonly HeaderEdit[]): Part | undefined {
  const fields: Record<string, unknown[]> = {}
  for (const group of Map.groupBy(edits, ({ side, name }) => `${side} ${name.toLowerCase()}`).values()) {
    const cleared = group.findLastIndex(({ verb }) => verb !== 'insert')
    const kept = group.slice(Math.max(cleared, 0)).filter(({ verb }) => verb !== 'remove')
    const side = group[0]!.side === 'request' ? 'Request' : 'Response'
    const list = (fields[`${kept.length === 0 ? 'remove' : 'set'}${side}`] ??= [])
    if (kept.length === 0) list.push(group[0]!.name)
    for (const [i, { name, value }] of kept.entries()) {
      const text = constantOf(value)
      list.push(
        given({
          name,
          value: text ?? value,
          variables: text === undefined || undefined,
          append: cleared < 0 || i > 0 || undefined,
        }),
      )
    }
  }
  return edits.length === 0 ? undefined : fields
}
