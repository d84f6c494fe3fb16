/** `listen … quic` and `http3` of nginx as the `http3` of a listener. Pure. */
import { importsMessages } from '../../../messages/en/imports.ts'
import { nginxMessages } from '../../../messages/en/nginx.ts'
import type { Draft } from '../draft/draft.ts'
import type { Listen } from './listen.ts'
import type { Scope } from './scope.ts'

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
