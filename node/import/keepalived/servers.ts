/** `virtual_server` and `virtual_server_group` as listeners and pools. Pure. */
import { keepalivedMessages } from '../../../messages/en/keepalived.ts'
import { importsMessages } from '../../../messages/en/imports.ts'
import { familyOf, isWildcard, kindOf } from '../../config/values/address.ts'
import { addressOf, duration, given, Names, type Draft, type Part } from '../draft/draft.ts'
import { natPool, onOtherPorts, perDatagram } from '../draft/layer4.ts'
import { transparentOf } from '../draft/transparent.ts'
import { Block, numberOf, skipArguments } from './block.ts'
import { checkDefaults, readCheckDefaults, readChecker, type CheckDefaults, type Checker } from './checks.ts'
import type { Statement } from './lines.ts'

/** The values of `lvs_timeouts`. */
export interface IdleTimeouts {
  readonly tcp?: string
  readonly udp?: string
}

interface Endpoint {
  readonly source: Statement
  readonly address: string
  /** 0: none is given. */
  readonly port: number
}

/** `other-tunnel`: GUE or GRE. All methods but NAT keep the destination port; the server's is only for its checker. */
type Method = 'NAT' | 'DR' | 'TUN' | 'other-tunnel'

interface RealServer extends Endpoint {
  readonly weight: number
  readonly maxConnections: number | undefined
  readonly checker: Checker | undefined
  /** A `FILE_CHECK` decides whether it gets traffic. */
  readonly followsFile?: boolean
  readonly method: Method
  readonly backup: boolean
}

interface Scheduler {
  readonly balance: string
  readonly ignoresWeights?: true
  readonly isApproximate?: true
}

const schedulers: ReadonlyMap<string, Scheduler> = new Map<string, Scheduler>([
  ['rr', { balance: 'round-robin', ignoresWeights: true }],
  ['wrr', { balance: 'round-robin' }],
  ['lc', { balance: 'least-connections', ignoresWeights: true }],
  ['wlc', { balance: 'least-connections' }],
  ['sh', { balance: 'hash' }],
  ['mh', { balance: 'hash' }],
  ['twos', { balance: 'random-two-choices' }],
  // With priority groups by weight.
  ['fo', { balance: 'first-available', ignoresWeights: true }],
  ...['sed', 'nq', 'ovf', 'lblc', 'lblcr', 'dh'].map(
    (name) => [name, { balance: 'least-connections', isApproximate: true }] as const,
  ),
])
const maxWeight = 256
/** The document has no room for more listeners. */
const maxListeners = 4096

export function readVirtualServers(draft: Draft, top: Block, timeouts: IdleTimeouts): void {
  const groups = new Map(
    top.blocks(['virtual_server_group'], 1).map((group) => [group.args[0], readGroup(draft, group)]),
  )
  for (const statement of top.blocks(['virtual_server'], 2)) {
    const [first = '', second] = statement.args
    const endpoints = first === 'group' ? groups.get(second) : readEndpoints(draft, statement, first, second)
    const room = maxListeners - draft.listeners.length
    if (endpoints === undefined)
      draft.note('skipped', statement, keepalivedMessages.notDefined({ name: second ?? first }))
    else if (endpoints.length > room) draft.note('skipped', statement, keepalivedMessages.tooManyListeners())
    else if (endpoints.length > 0) readVirtualServer(draft, statement, endpoints, timeouts)
    else if (first === 'group') draft.note('skipped', statement, keepalivedMessages.badListener())
  }
  for (const listener of draft.listeners.filter(({ port, forward }) => port === 0 && forward !== undefined)) {
    const others = draft.listeners.filter(
      ({ address, protocol }) =>
        (address === listener['address'] || isWildcard(String(address))) &&
        (protocol === 'udp') === (listener['protocol'] === 'udp'),
    )
    draft.listeners.splice(draft.listeners.indexOf(listener), 1, ...onOtherPorts(listener, others))
  }
}

function readGroup(draft: Draft, { children }: Statement): Endpoint[] {
  return children.flatMap((entry) => {
    if (entry.args.length > 1) skipArguments(draft, entry, entry.args.slice(1))
    return readEndpoints(draft, entry, entry.name, entry.args[0])
  })
}

/** The addresses of a range in the last part, such as 192.0.2.1-10 or 2001:db8::1-a; else the text itself. */
function hostsOf(text: string): string[] {
  const [, network, from = '', to = ''] =
    /^([\da-f.:]{1,44}[.:])([\da-f]{1,4})-(?:\1)?([\da-f]{1,4})$/i.exec(text) ?? []
  if (network === undefined) return [text]
  const radix = network.endsWith(':') ? 16 : 10
  const first = Number.parseInt(from, radix)
  const length = Number.parseInt(to, radix) - first + 1
  return length <= 256 ? Array.from({ length }, (_, at) => network + (first + at).toString(radix)) : []
}

/** Port 0 stands for all ports. Firewall marks have no counterpart. */
function readEndpoints(draft: Draft, source: Statement, host: string, portText: string | undefined): Endpoint[] {
  const hosts = hostsOf(host)
  const addresses = hosts.flatMap((one) => addressOf(one) ?? [])
  const port = portOf(portText)
  if (port !== undefined && addresses.length > 0 && addresses.length === hosts.length) {
    return addresses.map((address) => ({ source, address, port }))
  }
  draft.note('skipped', source, keepalivedMessages.badListener())
  return []
}

function portOf(text = '0'): number | undefined {
  return /^\d{1,5}$/.test(text) && Number(text) <= 65_535 ? Number(text) : undefined
}

function readVirtualServer(
  draft: Draft,
  statement: Statement,
  endpoints: readonly Endpoint[],
  timeouts: IdleTimeouts,
): void {
  const block = new Block(draft, statement.children)
  const protocolLine = block.last(['protocol'])
  const protocol = protocolLine?.args[0]?.toLowerCase() ?? 'tcp'
  if (protocol !== 'tcp' && protocol !== 'udp') {
    return draft.note('skipped', protocolLine!, keepalivedMessages.unsupportedProtocol())
  }
  const method = readMethod(draft, block, 'lvs_method') ?? 'NAT'
  const defaults = readCheckDefaults(block, checkDefaults)
  const servers = block.blocks(['real_server'], 2).flatMap((one) => readRealServer(draft, one, defaults, method) ?? [])
  const sorry = endpointOf(draft, block.last(['sorry_server'], 2))
  if (sorry !== undefined) {
    const own = readMethod(draft, block, 'sorry_server_lvs_method') ?? method
    servers.push({ ...sorry, weight: 1, maxConnections: undefined, checker: undefined, method: own, backup: true })
  }
  const forwarding = forwardingOf(draft, statement, servers, endpoints)
  const isDirect = forwarding?.['forward'] === 'direct'
  const hasAllPorts = endpoints.some(({ port }) => port === 0)
  const isFtp = protocol === 'tcp' && endpoints.every(({ port }) => port === 21)
  const isNat =
    (hasAllPorts || isFtp) &&
    forwarding?.['transparent'] === true &&
    endpoints.every(({ address }) => isVip(draft, address))
  const lacksCheckPort = servers.some(({ checker, port }) => checker !== undefined && (checker.port ?? port) === 0)
  if (hasAllPorts && (lacksCheckPort || !(isDirect || isNat)))
    return draft.note('skipped', statement, keepalivedMessages.allPorts())
  if (isNat && isFtp) draft.note('differs', statement, importsMessages.ftpHelper())
  const suffix = protocol === 'udp' ? '-udp' : ''
  const title = statement.args[0] === 'group' ? statement.args[1]! : `vs-${endpoints[0]!.address}-${endpoints[0]!.port}`
  const pool = draft.fresh('pool', `${title}${suffix}`)
  const settings = { ...poolOf(draft, block, servers, endpoints, isDirect), ...readPersistence(draft, block, isDirect) }
  const onePacket = protocol === 'udp' && !isDirect && !isNat ? block.last(['ops'], 0) : undefined
  if (onePacket !== undefined && settings['balance'] === 'least-connections') {
    settings['balance'] = 'round-robin'
    draft.note('differs', onePacket, keepalivedMessages.onePacket())
  }
  if (!isDirect && !isNat) {
    if (protocol === 'tcp' && servers.some(({ checker }) => checker) && !inhibits(statement))
      settings['closeOnDown'] = true
    if (protocol === 'udp' && (timeouts.udp ?? onePacket) === undefined)
      draft.note('differs', protocolLine!, keepalivedMessages.udpTimeout())
  }
  draft.pools.push(given({ name: pool, ...(isNat ? natPool(settings, statement, draft) : settings) }))
  const idle =
    protocol === 'tcp' ? { tunnelTimeout: timeouts.tcp } : { udpTimeout: timeouts.udp, udpResponses: onePacket && 1 }
  for (const { source, address, port } of endpoints) {
    if (!isVip(draft, address)) {
      draft.note('differs', source, keepalivedMessages.notAVip({ address }))
    }
    draft.listeners.push(
      given({
        name: draft.fresh('listener', `vs-${address}-${port}${suffix}`),
        address,
        port,
        protocol,
        pool,
        ...forwarding,
        ...(isNat && { forward: 'nat', ...(isFtp ? { natHelper: 'ftp' } : { memberPort: 'same' }) }),
        ...(onePacket && perDatagram([settings], onePacket, draft)),
        ...idle,
      }),
    )
  }
  block.finish()
}

/** Without `inhibit_on_failure`, keepalived removes a failed server from IPVS, which ends its connections. */
const inhibits = ({ name, args, children }: Statement): boolean =>
  (name === 'inhibit_on_failure' && !/^(false|off|no)$/.test(args[0] ?? '')) || children.some(inhibits)

const isVip = (draft: Draft, address: string): boolean => draft.vips.some((vip) => vip['address'] === address)

/** Undefined: the block sets no forwarding method. */
function readMethod(draft: Draft, block: Block, keyword: string): Method | undefined {
  const statement = block.last([keyword, 'lb_kind'], 3)
  if (statement === undefined) return undefined
  const [name, ...options] = statement.args
  const method = name?.toUpperCase()
  if (method !== 'NAT' && method !== 'DR' && method !== 'TUN')
    return void skipArguments(draft, statement, statement.args)
  if (options.length === 0 || (method === 'TUN' && options.slice(0, 2).join(' ') === 'type ipip')) return method
  skipArguments(draft, statement, options.slice(0, 2))
  return method === 'TUN' && options[0] === 'type' ? 'other-tunnel' : method
}

/** The listener fields that let members see the client's address; undefined when they see the node's. */
function forwardingOf(
  draft: Draft,
  statement: Statement,
  servers: readonly RealServer[],
  listeners: readonly Endpoint[],
): Part | undefined {
  const methods = new Set(servers.map(({ method }) => method))
  const addresses = [...servers, ...listeners].map(({ address }) => address)
  const isUniform =
    methods.size === 1 &&
    addresses.every((address) => familyOf(address) === familyOf(addresses[0]!) && kindOf(address) !== 'loopback')
  if (isUniform && methods.has('NAT')) return transparentOf([statement], draft)
  const isPossible = isUniform && listeners.every(({ address }) => isVip(draft, address))
  if (isPossible && methods.has('DR')) return { forward: 'direct' }
  if (isPossible && methods.has('TUN')) return { forward: 'direct', direct: { encapsulation: 'ipip' } }
  draft.note('differs', statement, keepalivedMessages.proxied())
  if (servers.some(({ method }) => method !== 'NAT'))
    draft.note('differs', statement, keepalivedMessages.noDirectReturn())
  return undefined
}

function endpointOf(draft: Draft, source: Statement | undefined): Endpoint | undefined {
  if (source === undefined) return undefined
  const address = addressOf(source.args[0] ?? '')
  const port = portOf(source.args[1])
  if (address !== undefined && port !== undefined) return { source, address, port }
  return void draft.note('skipped', source, keepalivedMessages.badRealServer())
}

function readRealServer(draft: Draft, source: Statement, outer: CheckDefaults, method: Method): RealServer | undefined {
  const endpoint = endpointOf(draft, source)
  if (endpoint === undefined) return undefined
  const block = new Block(draft, source.children)
  const fileChecks = block.blocks(['FILE_CHECK'], 0)
  for (const check of fileChecks) draft.block(check, keepalivedMessages.fileCheck())
  const server = {
    ...endpoint,
    followsFile: fileChecks.length > 0,
    weight: block.number(['weight'], 0, 2 ** 31) ?? 1,
    maxConnections: block.number(['uthreshold'], 0, 1_000_000),
    method: readMethod(draft, block, 'lvs_method') ?? method,
    checker: readChecker(draft, block, endpoint, readCheckDefaults(block, outer)),
    backup: false,
  }
  block.finish()
  return server
}

function poolOf(
  draft: Draft,
  block: Block,
  servers: readonly RealServer[],
  listeners: readonly Endpoint[],
  isDirect: boolean,
): Part {
  const ports = [...new Set(listeners.map(({ port }) => port))]
  const line = block.last(['lvs_sched', 'lb_algo'])
  const algorithm = line?.args[0] ?? 'wlc'
  const scheduler = schedulers.get(algorithm) ?? schedulers.get('wlc')!
  const balance = isDirect && scheduler.balance !== 'hash' ? 'round-robin' : scheduler.balance
  if (balance !== scheduler.balance) {
    if (line !== undefined && algorithm !== 'fo') draft.note('differs', line, keepalivedMessages.directScheduler())
  } else if (!schedulers.has(algorithm) || scheduler.isApproximate) {
    draft.note('differs', line!, keepalivedMessages.leastConnections())
  }
  const checker = sharedChecker(draft, servers)
  const blocked = servers.some((server) => server.followsFile || server.checker?.blocks)
  const weights = [...new Set(servers.map(({ weight }) => weight))].sort((a, b) => b - a)
  const scale = Math.min(1, maxWeight / (weights[0] ?? 1))
  const names = new Names()
  const seen = new Set<string>()
  const members = servers.flatMap((server): Part[] => {
    const { source, address, weight, maxConnections, backup } = server
    const listenerPort = ports.length === 1 ? ports[0]! : 0
    const port = server.method === 'NAT' ? server.port || listenerPort : listenerPort
    if (listeners.some((listener) => listener.address === address && (port === 0 || listener.port === port))) {
      draft.note('skipped', source, keepalivedMessages.memberIsListener())
      return []
    }
    if (seen.has(`${address} ${port}`)) {
      draft.note('skipped', source, importsMessages.duplicateMember())
      return []
    }
    seen.add(`${address} ${port}`)
    const exact = scheduler.ignoresWeights ? Math.sign(weight) : weight * scale
    const scaled = weight === 0 ? 0 : Math.max(1, Math.round(exact))
    if (Math.abs(scaled - exact) > exact / 100) {
      draft.note('differs', source, keepalivedMessages.weightRounded({ limit: maxWeight, weight: scaled }))
    }
    if (isDirect && maxConnections) draft.note('differs', source, keepalivedMessages.directThreshold())
    const checkPort = server.checker?.port ?? (server.port || ports[0]!)
    return [
      given({
        name: names.fresh(address, 'member'),
        address,
        port,
        weight: scaled,
        maxConnections: isDirect ? undefined : maxConnections,
        backup: backup || undefined,
        priority: algorithm === 'fo' && !backup ? Math.min(255, weights.indexOf(weight)) : undefined,
        checkPort: checker === undefined || checkPort === port ? undefined : checkPort,
        state: blocked ? 'disabled' : undefined,
      }),
    ]
  })
  const model = servers.find((server) => server.checker === checker)
  // Additional checks do not use `checkPort`.
  const port = model?.method === 'NAT' && model.port > 0 ? undefined : model?.port || ports[0]
  const additionalChecks = checker?.additional.length
    ? checker.additional.map((check) => given({ ...withSharedAddress(check, servers), port: check['port'] ?? port }))
    : undefined
  const healthCheck = checker === undefined ? { type: 'none' } : withSharedAddress(checker.check, servers)
  return { balance, members, healthCheck, additionalChecks }
}

/** A `connect_ip` that another checked server lacks says nothing about that server, so each is probed at its own address. */
function withSharedAddress({ address, ...check }: Part, servers: readonly RealServer[]): Part {
  const isShared = servers.every(
    ({ checker }) =>
      checker === undefined || [checker.check, ...checker.additional].some((one) => one['address'] === address),
  )
  return given({ ...check, address: isShared ? address : undefined })
}

/** keepalived has checkers for each server; a pool has the same checks for all. */
function sharedChecker(draft: Draft, servers: readonly RealServer[]): Checker | undefined {
  const all = servers.flatMap(({ checker }) => checker ?? [])
  const shared = all.find(({ blocks }) => blocks) ?? all[0]
  if (shared === undefined) return undefined
  for (const { source, checker } of servers) {
    if (JSON.stringify([checker?.check, checker?.additional]) === JSON.stringify([shared.check, shared.additional]))
      continue
    const why = keepalivedMessages.sharedChecker({ line: shared.source.line })
    draft.note(checker === undefined ? 'differs' : 'skipped', checker?.source ?? source, why)
  }
  return shared
}

/** The pool fields for `persistence_timeout`. */
function readPersistence(draft: Draft, block: Block, isDirect: boolean): Part | undefined {
  const timeout = block.last(['persistence_timeout'])
  if (timeout === undefined) return undefined
  const seconds = timeout.args.length === 0 ? 360 : numberOf(draft, timeout, 0, 24 * 86_400)
  if (seconds === undefined || seconds === 0) return undefined
  if (isDirect) {
    draft.note('differs', timeout, keepalivedMessages.directPersistence())
    return { balance: 'hash' }
  }
  const granularity = block.last(['persistence_granularity'])
  const mask = granularity?.args[0] ?? '128'
  const isLength = /^\d+$/.test(mask) && Number(mask) >= 32 && Number(mask) <= 128
  if (!isLength && mask !== '255.255.255.255') {
    draft.note('skipped', granularity!, keepalivedMessages.persistenceGranularity())
  }
  const ipv6PrefixLength = isLength ? Number(mask) : 128
  return { persistence: { type: 'source', ttl: duration(seconds * 1000), ipv6PrefixLength } }
}
