/** The HTTP/2 and HTTP/3 directives and `listen` options of nginx as the `http2` and `http3` of a listener. Pure. */
import { importsMessages } from '../../../messages/en/imports.ts'
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { given, type Draft, type Part } from '../draft/draft.ts'
import type { Listen } from './listen.ts'
import { countOf, type Scope } from './scope.ts'

interface Server {
  readonly scope: Scope
  readonly listen: Listen
}

/** @param servers those of one listener. @param main its default server. @returns undefined: Haechi's defaults apply */
export function http2Of(servers: readonly Server[], main: Server, isSecure: boolean, draft: Draft): Part | undefined {
  const isOn = servers.some(({ scope, listen }) => listen.http2 || scope.value('http2') === 'on')
  const off = servers.flatMap(({ scope }) => (scope.value('http2') === 'off' ? [scope.last('http2')!] : []))
  if (!isOn && !isSecure) return undefined
  if (!isOn && off.length > 0) return { enabled: false }
  for (const directive of off) draft.note('differs', directive, nginxMessages.http2ForAll())
  const limit = main.scope.last('http2_max_concurrent_streams')
  for (const { scope } of servers) {
    const own = scope.last('http2_max_concurrent_streams')
    if (own !== undefined && own.args[0] !== limit?.args[0]) {
      draft.note('differs', own, nginxMessages.streamLimitOfDefaultServer())
    }
  }
  const http2 = given({
    cleartext: isSecure ? undefined : true,
    maxConcurrentStreams: limit && countOf(limit.args[0], limit, draft, 1, 1000),
  })
  return Object.keys(http2).length === 0 ? undefined : http2
}

/** A TCP `listen` line, and the QUIC line of its server with the same address and port. */
export interface ListenPair {
  readonly listen: Listen
  readonly quic: Listen | undefined
}

/** Pairs the `listen` lines of one server, and reports the QUIC lines that are left over. */
export function pairListens(listens: readonly Listen[], scope: Scope, draft: Draft): ListenPair[] {
  const isOff = scope.value('http3') === 'off'
  const quics = listens.filter(({ udp }) => udp)
  const pairs = listens
    .filter(({ udp }) => !udp)
    .map((listen) => ({
      listen,
      quic: isOff ? undefined : quics.find(({ address, port }) => address === listen.address && port === listen.port),
    }))
  for (const quic of quics) {
    if (isOff) draft.note('needless', quic.source, nginxMessages.http3Off())
    else if (!pairs.some((pair) => pair.quic === quic))
      draft.note('skipped', quic.source, importsMessages.http3NeedsHttps())
  }
  return pairs
}

/** @param servers those of one listener */
export function servesHttp3(
  servers: readonly ListenPair[],
  { secure, proxyProtocol }: { readonly secure: boolean; readonly proxyProtocol: boolean },
  draft: Draft,
): boolean {
  const quics = servers.flatMap(({ quic }) => quic ?? [])
  if (quics.length === 0) return false
  if (!secure || proxyProtocol) {
    const why = secure ? importsMessages.http3WithProxyProtocol() : importsMessages.http3NeedsHttps()
    for (const { source } of quics) draft.note('skipped', source, why)
    return false
  }
  for (const { listen, quic } of servers)
    if (quic === undefined) draft.note('differs', listen.source, nginxMessages.http3ForAll())
  return true
}
