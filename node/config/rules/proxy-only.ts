/** The settings that need the proxy, and that kernel forwarding (`forward: nat` or `direct`) therefore refuses. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { Message } from '../../../messages/message.ts'
import { isGiven } from '../schema/base/parts.ts'
import { Listener, Pool } from '../schema/document.ts'

export type Unsupported = [field: string, why: Message]

/** Listener fields that need the proxy, each with the reason. */
const ofProxy = {
  tls: rulesMessages.natTls(),
  proxyProtocol: rulesMessages.natProxyProtocol(),
  rateLimit: rulesMessages.natRateLimit(),
  connectionRateLimit: rulesMessages.natRateLimit(),
  connectionQueueTimeout: rulesMessages.natQueue(),
  accessLog: rulesMessages.natAccessLog(),
  udpBalance: rulesMessages.natUdpBalance(),
  udpResponses: rulesMessages.natUdpResponses(),
  tcpKeepalive: rulesMessages.natTcpKeepalive(),
} as const satisfies { readonly [field in keyof Listener]?: Message }

/** Pool fields that need the proxy. */
const ofPool = {
  tls: rulesMessages.natPoolTls(),
  sendProxyProtocol: rulesMessages.natSendProxyProtocol(),
  rdpRoutingToken: rulesMessages.natRdp(),
  persistence: rulesMessages.natPersistence(),
  maxConnections: rulesMessages.natConnectionCounts(),
  dynamicWeights: rulesMessages.natDynamicWeights(),
  agentCheck: rulesMessages.natAgentCheck(),
  passiveHealth: rulesMessages.natPassiveHealth(),
  circuitBreaker: rulesMessages.natPassiveHealth(),
  maintenance: rulesMessages.natMaintenance(),
  unavailableOnConnectFailure: rulesMessages.natMaintenance(),
  slowStart: rulesMessages.natSlowStart(),
  drainTimeout: rulesMessages.natDrainTimeout(),
  closeOnDown: rulesMessages.natCloseOnDown(),
  retries: rulesMessages.natRetries(),
  retryDelay: rulesMessages.natRetries(),
  connectTimeout: rulesMessages.natConnectTimeout(),
  queue: rulesMessages.natQueue(),
  tcpKeepalive: rulesMessages.natTcpKeepalive(),
} as const satisfies { readonly [field in keyof Pool]?: Message }

export const proxyOnlyPoolNames: readonly string[] = Object.keys(ofPool)

export function proxyOnlyListenerFields(listener: Listener): Unsupported[] {
  return (Object.entries(ofProxy) as [keyof typeof ofProxy, Message][]).filter(
    ([name]) =>
      isGiven(Listener, listener, name) && (listener[name] as unknown) !== 'off' && listener[name] !== 'session',
  )
}

export function proxyOnlyPoolFields(pool: Pool): Unsupported[] {
  const found: Unsupported[] = (Object.entries(ofPool) as [keyof typeof ofPool, Message][]).filter(([name]) => {
    const value: unknown = pool[name]
    if (name === 'rdpRoutingToken') return value === true
    return isGiven(Pool, pool, name) && value !== 'off' && value !== '0s' && value !== '0ms'
  })
  if (pool.balance !== 'round-robin' && pool.balance !== 'hash')
    found.push([`balance: ${pool.balance}`, rulesMessages.natBalance()])
  if ((pool.hash?.balanceFactor ?? 0) > 0) found.push(['hash.balanceFactor', rulesMessages.natConnectionCounts()])
  if (pool.members.some(({ maxConnections = 0 }) => maxConnections > 0))
    found.push(['members.maxConnections', rulesMessages.natConnectionCounts()])
  return found
}
