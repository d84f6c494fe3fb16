/** A stream's `map` of `$ssl_preread_protocol` or `$ssl_preread_alpn_protocols` as passthrough routes. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import type { Message } from '../../../messages/message.ts'
import type { Draft, Part } from '../draft/draft.ts'
import type { Directive } from './lines.ts'

/** A choice without `match` takes all other TLS clients. An empty target refuses. */
interface Choice {
  readonly match?: Part
  readonly target: string
}

export const testsHello = ({ args }: Directive): boolean =>
  /^\$ssl_preread_(alpn_protocols|protocol)$/.test(args[0] ?? '')

/** Haechi tells TLS from other protocols, but not one version from another. */
function byProtocol(
  map: Directive,
  entries: readonly Directive[],
  otherwise: string,
  draft: Draft,
): Choice[] | undefined {
  const patterns = entries.filter(({ name }) => name.startsWith('~'))
  if (!patterns.every(({ name }) => /^~\*?\^?TLS(v1?)?(\.\*)?$/.test(name))) return undefined
  const targetOf = (version: string): string =>
    (entries.find(({ name }) => name.toLowerCase() === version) ?? (version === '' ? undefined : patterns[0]))
      ?.args[0] ?? otherwise
  const target = targetOf('tlsv1.3')
  if (targetOf('tlsv1.2') !== target) return undefined
  if (['sslv3', 'tlsv1', 'tlsv1.1'].some((version) => targetOf(version) !== target))
    draft.note('differs', map, nginxMessages.oneTlsTarget())
  return [{ match: { notTls: true }, target: targetOf('') }, { target }]
}

function byAlpn(entries: readonly Directive[], otherwise: string, draft: Draft): Choice[] | undefined {
  const choices: Choice[] = []
  // nginx tries exact keys before patterns.
  for (const entry of entries.toSorted((a, b) => Number(a.name.startsWith('~')) - Number(b.name.startsWith('~')))) {
    const [target = ''] = entry.args
    if (entry.name === '' && target === otherwise) continue
    const protocol = entry.name.replace(/^~\*?(?:\\b|\^)?(.*?)(?:\\b|\$)?$/, '$1').replace(/\\([./-])/g, '$1')
    if (!/^[\w./-]{1,255}$/.test(protocol) || target === '') return undefined
    if (!/^~\\b(h2|http\\?\/1\\?\.[01]|acme-tls\\?\/1|xmpp-(client|server))\\b$/.test(entry.name))
      draft.note('differs', entry, nginxMessages.alpnOffered({ protocol }))
    choices.push({ match: { alpn: [protocol] }, target })
  }
  return [...choices, { match: { notTls: true }, target: otherwise }, { target: otherwise }]
}

/** Adds the routes of the map. @returns the default pool, or why the map cannot be translated */
export function byHello(
  map: Directive,
  routes: Part[],
  poolOf: (target: string) => string | undefined,
  draft: Draft,
): string | undefined | Message {
  const entries = (map.block ?? []).filter(({ name, args }) => name !== 'default' && args.length > 0)
  const otherwise = map.block?.find(({ name }) => name === 'default')?.args[0] ?? ''
  const choices =
    map.args[0] === '$ssl_preread_protocol'
      ? byProtocol(map, entries, otherwise, draft)
      : byAlpn(entries, otherwise, draft)
  if (choices === undefined) return nginxMessages.unsupportedCondition()
  for (const { match, target } of choices.filter((choice) => choice.target !== '')) {
    if (target.includes('$')) return nginxMessages.variableTarget()
    const pool = poolOf(target)
    if (pool === undefined) return nginxMessages.badMember()
    if (match === undefined) return pool
    routes.push({ name: `route-${routes.length + 1}`, match, pool })
  }
  return undefined
}

/** A client without TLS has an empty server name in nginx, so a map of that name gives it the default pool. */
export function routesWithoutTls(map: Directive, pool: string | undefined): Part[] {
  if (pool === undefined || map.args[0] !== '$ssl_preread_server_name') return []
  return [{ name: 'not-tls', match: { notTls: true }, pool }]
}
