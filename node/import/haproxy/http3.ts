/** The `quic4@` and `quic6@` binds of HAProxy as `http3` of the listeners on the same address and port. Pure. */
import { importsMessages } from '../../../messages/en/imports.ts'
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import type { Message } from '../../../messages/message.ts'
import type { Bind } from './bind.ts'
import { unsupported, type Context } from './model.ts'

/** Whether the listener of a TCP bind covers the address and port of a QUIC bind. A listener on `::` takes IPv4 too. */
function covers(tcp: Bind, quic: Bind): boolean {
  const isDualStack = tcp.address === '::' && !tcp.isV6Only
  return tcp.port === quic.port && (tcp.address === quic.address || (isDualStack && quic.address === '0.0.0.0'))
}

/** Why the listener of `tcp` cannot serve a QUIC bind; undefined: it can. */
function obstacleOf(quic: Bind, tcp: Bind | undefined, isHttp: boolean): Message | undefined {
  const alpn = quic.tls?.['alpn'] as readonly string[] | undefined
  if (alpn?.includes('h3') === false) return unsupported(`alpn ${alpn.join(',')}`)
  if (!isHttp || tcp?.tls === undefined) return importsMessages.http3NeedsHttps()
  if (tcp.acceptProxy) return importsMessages.http3WithProxyProtocol()
  return (tcp.portEnd ?? quic.portEnd) === undefined ? undefined : haproxyMessages.http3WithPortRange()
}

const settingsOf = ({ tls, maxConnections }: Bind): string =>
  JSON.stringify([Object.entries({ ...tls, alpn: undefined, profile: undefined }).toSorted(), maxConnections])

/** The binds of a frontend that become listeners with `http3`. Reports the QUIC binds that have no such listener. */
export function bindsWithHttp3(
  tcpBinds: readonly Bind[],
  quicBinds: readonly Bind[],
  isHttp: boolean,
  { draft, globals, budget }: Context,
): Set<Bind> {
  const found = new Set<Bind>()
  for (const quic of quicBinds) {
    budget.steps -= tcpBinds.length
    if (budget.steps < 0) break
    const tcp = tcpBinds.find((bind) => covers(bind, quic))
    const obstacle = obstacleOf(quic, tcp, isHttp)
    if (globals.disablesQuic) draft.note('needless', quic.source, haproxyMessages.quicDisabled())
    else if (obstacle !== undefined) draft.note('skipped', quic.source, obstacle)
    else if (tcp !== undefined && !quic.isBlocked) {
      found.add(tcp)
      if (settingsOf(quic) !== settingsOf(tcp))
        draft.note('differs', quic.source, haproxyMessages.http3SettingsOfTcp({ line: tcp.source.line }))
    }
  }
  return found
}
