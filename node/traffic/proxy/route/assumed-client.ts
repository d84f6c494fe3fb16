/** The client of a request that is only tested or replayed. */
import { lastPortOf } from '../../../config/rules/layer4.ts'
import type { Listener } from '../../../config/schema/document.ts'
import { ascii } from '../http/message/bytes.ts'
import { anyLocalAddress, type ScopeClient } from './request-scope.ts'
import type { GuardClient } from '../guards/guard.ts'

/** It has no certificate, and connects to the port in `host` if the listener has that port, else to the first one. */
export function assumedClient(listener: Listener, source: string, host: string): ScopeClient & GuardClient {
  const secure = listener.protocol === 'https'
  const named = Number(/:(\d+)$/.exec(host)?.[1])
  const isOwn =
    listener.proxyProtocol === 'accept' ? named > 0 : named >= listener.port && named <= lastPortOf(listener)
  const endpoints = {
    source,
    sourcePort: 0,
    destination: '0.0.0.0',
    destinationPort: isOwn ? named : listener.port,
    localAddress: anyLocalAddress,
  }
  const serverName = host.replace(/:\d*$/, '')
  const tls = { serverName, alpn: 'http/1.1', version: 'TLSv1.3', resumed: false, clientCertificate: undefined }
  return {
    address: ascii(source),
    addressText: source,
    secure,
    connection: { endpoints, tls: secure ? tls : undefined },
  }
}
