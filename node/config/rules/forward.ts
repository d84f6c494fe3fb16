/**
 * What a listener with `forward: nat` must fulfil: the kernel forwards its connections, and does less than the proxy. Whatever it
 * cannot do is refused by the name of its field, so that nobody relies on it. Pure.
 */
import { familyOf, kindOf } from '../values/address.ts'
import type { ProblemList } from '../schema/complete.ts'
import { isHostName } from '../values/host-name.ts'
import { isGiven } from '../schema/parts.ts'
import { Listener, Pool, type ConfigurationDocument, type Vip } from '../schema/document.ts'

/** Fields of a listener that need somebody who reads what passes, with what to write instead. */
const ofProxy = {
  tls: 'TLS ends nowhere on the way',
  proxyProtocol: 'no header is read',
  rateLimit: 'only `maxConnectionsPerSource` limits clients there',
  accessLog: 'nobody sees a connection end',
  udpResponses: 'answers are not counted; use `udpTimeout`',
} as const satisfies { readonly [field in keyof Listener]?: string }

/** The same of a pool. */
const ofPool = {
  tls: 'the connection to the member is the client’s own',
  sendProxyProtocol: 'members get no header',
  persistence: '`balance: hash` keeps a client address on one member',
  maxConnections: 'connections to members are not counted in time',
  dynamicWeights: 'nobody measures the members',
  passiveHealth: 'nobody sees how connections go; active checks count',
  circuitBreaker: 'nobody sees how connections go; active checks count',
  maintenance: 'there is nobody to answer',
  slowStart: 'a member has its whole share at once',
  drainTimeout: 'connections to a draining member go on until they end',
  closeOnDown: 'the kernel keeps forwarding established connections',
  retries: 'a member that refuses, refuses the client',
  connectTimeout: 'the client connects by itself, for as long as it likes',
  queue: 'nobody waits for a member',
} as const satisfies { readonly [field in keyof Pool]?: string }

/** The kernel's table of places; as many as the sum of the weights, divided by what they have in common. */
export const maxForwardMembers = 256

/** Adds a problem for every listener that wants more than the kernel can do. */
export function checkForwarding({ listeners, pools, vips }: ConfigurationDocument, out: ProblemList): void {
  for (const [index, listener] of listeners.entries()) {
    if (listener.forward !== 'nat') continue
    const field = `/listeners/${index}`
    if (listener.protocol !== 'tcp' && listener.protocol !== 'udp') {
      out.add(
        `${field}/forward`,
        `expected "proxy" on a listener of protocol ${listener.protocol}: the kernel forwards tcp and udp only`,
      )
      continue
    }
    for (const [name, why] of Object.entries(ofProxy) as [keyof typeof ofProxy, string][]) {
      if (isGiven(Listener, listener, name) && (listener[name] as unknown) !== 'off')
        out.add(`${field}/${name}`, `is not possible with \`forward: nat\`: ${why}; leave it out`)
    }
    const vip = vips.find(({ name }) => name === listener.vip)
    if (listener.address !== undefined)
      out.add(
        `${field}/address`,
        'expected `vip` with `forward: nat`: members answer to the VIP, which moves with the connections',
      )
    else if (vip !== undefined) checkVip(vip, `${field}/vip`, out)
    const pool = pools.find(({ name }) => name === listener.pool)
    if (pool !== undefined) checkPool(pool, vip, `${field}/pool`, out)
    if (listener.memberPort !== 'same' && pool?.members.some(({ port }) => port === 0) === true) {
      out.add(
        `${field}/memberPort`,
        `pool ${pool.name} has a member without a port: \`forward: nat\` needs \`memberPort: same\` for that`,
      )
    }
  }
}

function checkVip({ name, address, mode }: Vip, field: string, out: ProblemList): void {
  if (kindOf(address) === 'loopback')
    out.add(
      field,
      `VIP ${name} is a loopback address, for which the kernel forwards nothing: \`forward: nat\` needs a VIP of a real network`,
    )
  if (mode !== 'active-passive')
    out.add(
      field,
      `VIP ${name} has several holders, and the answers of members would come to any of them: \`forward: nat\` needs \`mode: active-passive\``,
    )
}

function checkPool(pool: Pool, vip: Vip | undefined, field: string, out: ProblemList): void {
  const refuse = (what: string, why: string): void => {
    out.add(field, `pool ${pool.name} has \`${what}\`, which is not possible with \`forward: nat\`: ${why}`)
  }
  for (const [name, why] of Object.entries(ofPool) as [keyof typeof ofPool, string][]) {
    const value: unknown = pool[name]
    if (isGiven(Pool, pool, name) && value !== 'off' && value !== '0s' && value !== '0ms') refuse(name, why)
  }
  if (pool.balance !== 'round-robin' && pool.balance !== 'hash')
    refuse(`balance: ${pool.balance}`, 'the kernel knows round-robin and hash only')
  if ((pool.hash?.balanceFactor ?? 0) > 0)
    refuse('hash.balanceFactor', 'connections to members are not counted in time')
  if (pool.members.length > maxForwardMembers)
    refuse(`${pool.members.length} members`, `expected at most ${maxForwardMembers}`)
  if (pool.members.some(({ maxConnections = 0 }) => maxConnections > 0))
    refuse('members.maxConnections', 'connections to members are not counted in time')
  for (const { name, address } of pool.members) {
    if (isHostName(address)) {
      out.add(field, `member ${name} of pool ${pool.name} has a DNS name: \`forward: nat\` needs IP addresses`)
    } else if (vip !== undefined && familyOf(address) !== familyOf(vip.address)) {
      out.add(
        field,
        `member ${name} of pool ${pool.name} has an IPv${familyOf(address)} address and VIP ${vip.name} an IPv${familyOf(vip.address)} one: with \`forward: nat\` both must be of one kind`,
      )
    } else if (kindOf(address) === 'loopback') {
      out.add(field, `member ${name} of pool ${pool.name} is at a loopback address, which cannot be forwarded to`)
    }
  }
}
