/** The `ltm monitor` objects of a pool as its health check. Pure. */
import { ltmPoolsMessages } from '../../../../messages/en/ltm-pools.ts'
import { duration, given, type Part, type Source } from '../../draft/draft.ts'
import { routedAddress, splitEndpoint } from '../file/addresses.ts'
import type { Context, Virtual } from '../file/context.ts'
import { entryOf, shortName, valueOf, type Entry, type F5Object } from '../file/objects.ts'
import { canSend, completeRequest, httpCheck, stepCheck } from './monitor-strings.ts'
import { numberOf, properties, reportRest } from './properties.ts'

const get = { send: String.raw`GET /\r\n` }
const head = { send: String.raw`HEAD / HTTP/1.0\r\n\r\n`, recv: 'Server:' }

/** The monitors that every BIG-IP has, and that its files do not list. */
const builtIns = new Map<string, readonly [type: string, values?: Readonly<Record<string, string>>]>([
  ['http', ['http', get]],
  ['https', ['https', get]],
  ['https_443', ['https', { ...get, destination: '*:443' }]],
  ['http_head_f5', ['http', head]],
  ['https_head_f5', ['https', head]],
  ['http2', ['http2']],
  ['tcp', ['tcp']],
  ['tcp_half_open', ['tcp-half-open']],
  ['tcp_echo', ['tcp-echo']],
  ['udp', ['udp', { send: 'default send string' }]],
  ['icmp', ['icmp']],
  ['gateway_icmp', ['gateway-icmp']],
  ['inband', ['inband']],
])

/** The monitor types that are translated, from the least to the most thorough. */
const translated = ['tcp-half-open', 'tcp', 'udp', 'smtp', 'http', 'https']

/** A header, parameter or JSON field named like a credential, or a login command of Redis, FTP, POP3 or IMAP. */
const credentials =
  /(?:authorization|cookie|passw(?:or)?d|pwd|secret|token|(?:api|access|auth)[-_]?key)["']? ?[:=]|(?:^|\\n|\s)(?:auth|pass|login) /i

const monitorProperties = properties(
  `interval up-interval timeout time-until-up destination send recv reverse transparent username password debug domain
  compatibility adaptive-divergence-type adaptive-divergence-value adaptive-limit adaptive-sampling-timespan`,
  'cipherlist=DEFAULT:+SHA:+3DES:+kEDH',
)

const maxChecks = 8

/** The pool's active checks and `passiveHealth`. */
export function healthOf(pool: F5Object, members: readonly Part[], virtual: Virtual, context: Context): Part {
  const rules = (entryOf(pool, 'members')?.entries ?? [pool]).map((member) => {
    const own = entryOf(member, 'monitor')
    return own === undefined || own.words[0] === 'default' ? entryOf(pool, 'monitor') : own
  })
  const lists = rules.map(namesIn)
  const source = rules.find((rule) => rule !== undefined) ?? pool
  const byName = new Map([...new Set(lists.flat())].map((name) => [name, monitorOf(name, source, pool, context)]))
  const monitors = [...byName.values()]
  const inband = monitors.find(({ type }) => type === 'inband')
  const active = monitors.filter(({ type }) => type !== 'inband')
  const sorted = active.toSorted((a, b) => translated.indexOf(b.type) - translated.indexOf(a.type))
  const minimums = new Set(rules.map((rule) => (rule?.words[0] === 'min' ? Number(rule.words[1]) : Infinity)))
  const isUniform = minimums.size === 1 && lists.every((names) => names.length === monitors.length)
  if (sorted.length > 0 && !isUniform)
    context.note('differs', source, ltmPoolsMessages.oneMonitor({ name: sorted[0]!.name }))
  const used = sorted.slice(0, isUniform ? maxChecks : 1)
  for (const monitor of sorted) {
    const isLost = !used.includes(monitor) || typeof probeOf(monitor, virtual) === 'string'
    if (
      (isLost && maySelectByRole(monitor)) ||
      valueOf(monitor, 'recv-disable') ||
      (isUniform && !used.includes(monitor))
    )
      context.lock(monitor, ltmPoolsMessages.monitorSelects({ name: monitor.name }))
  }
  const sharesDestination = (names: readonly string[]): boolean =>
    names.some((name) => valueOf(byName.get(name), 'destination') === valueOf(used[0], 'destination'))
  const isShared = isUniform || lists.every((names) => names.length === 0 || sharesDestination(names))
  const checks = used
    .map((monitor) => checkOf(monitor, virtual, context))
    // The destination of one member's monitor says nothing about the other members.
    .map(({ address, port, ...check }) => given({ ...check, ...(isShared && { address, port }) }))
    .filter((check) => check['port'] !== undefined || members.every(({ port }) => port !== 0))
  if (checks.length < used.length) context.note('skipped', source, ltmPoolsMessages.noCheckPort())
  const minimum = Math.max(1, ...minimums)
  return given({
    healthCheck: checks[0] ?? { type: 'none' },
    additionalChecks: checks.length > 1 ? checks.slice(1) : undefined,
    minimumChecks: minimum < checks.length ? minimum : undefined,
    passiveHealth: inband && passiveOf(inband, context),
  })
}

/** Whether a monitor is of a kind that keeps traffic from working servers, such as replicas. */
function maySelectByRole(monitor: F5Object): boolean {
  const { type } = monitor
  if (type === 'external' || type === 'scripted' || valueOf(monitor, 'reverse') === 'enabled') return true
  return ['tcp', 'mysql', 'mssql', 'oracle', 'postgresql'].includes(type) && Boolean(valueOf(monitor, 'recv'))
}

/** The monitors in `a and b` or `min 1 of { a b }`. */
function namesIn(rule: Entry | undefined): string[] {
  const words = rule?.entries?.flatMap((item) => [item.key, ...item.words]) ?? rule?.words ?? []
  return words.filter((word) => word !== 'and' && shortName(word) !== 'none')
}

/** The monitor with all inherited properties. Its `type` lacks `ltm monitor`. */
function monitorOf(name: string, source: Source, pool: F5Object, context: Context): F5Object {
  const object = context.config.find('ltm monitor', name, pool)
  const own = object && context.config.inherit(object)
  const ownType = own?.type.slice('ltm monitor '.length)
  const parent = own === undefined ? shortName(name) : (own.parent ?? ownType!)
  if (!builtIns.has(parent) && parent.replaceAll('_', '-') !== ownType)
    context.note('skipped', own ?? source, ltmPoolsMessages.missing({ type: 'ltm monitor', name: parent }))
  const [type, values = {}] = builtIns.get(parent) ?? builtIns.get(ownType ?? '') ?? [parent]
  const defaults = Object.entries(values).map(([key, value]) => ({ line: source.line, text: key, key, words: [value] }))
  return {
    ...(own ?? source),
    name: own?.name ?? name,
    type: ownType ?? type,
    entries: [...defaults, ...(own?.entries ?? [])],
  }
}

function checkOf(monitor: F5Object, virtual: Virtual, context: Context): Part {
  if (translated.includes(monitor.type)) reportRest(monitor, monitorProperties, 'noted', context)
  const probe = probeOf(monitor, virtual)
  const common = { ...timingOf(monitor, context), ...destinationOf(monitor, context) }
  if (typeof probe !== 'string') return { ...probe, ...common }
  context.note('differs', monitor, ltmPoolsMessages.portCheck({ name: monitor.name, what: probe }))
  const isUdp = translated.includes(monitor.type) ? monitor.type === 'udp' : virtual.protocol === 'udp'
  return { type: isUdp ? 'udp' : 'tcp', ...common }
}

/** @returns the check's type with its fields, or the name of what cannot be translated */
function probeOf(monitor: F5Object, { poolSettings }: Virtual): Part | string {
  const { type } = monitor
  if (!translated.includes(type)) return type
  const obstacle = ['reverse', 'transparent', 'username'].find(
    (key) => (valueOf(monitor, key) || 'disabled') !== 'disabled',
  )
  if (obstacle !== undefined) return obstacle
  const [send, recv] = [valueOf(monitor, 'send') ?? '', valueOf(monitor, 'recv') ?? '']
  const usesTls = poolSettings['tls'] !== undefined
  // Every role can read a health check, so it must not hold credentials.
  if (!canSend(completeRequest(send)) || credentials.test(send)) return 'send'
  if (type === 'smtp') return usesTls ? { type, tls: true } : { type }
  if (type === 'udp') return recv === '' ? { type, send } : 'recv'
  const http = type === 'https' || (type === 'http' && !usesTls) ? httpCheck(send, recv) : undefined
  if (http !== undefined) return { type, ...http }
  const steps = type.startsWith('http')
    ? stepCheck(completeRequest(send), recv || (send && '.'))
    : stepCheck(send, recv)
  return steps === undefined ? 'recv' : { type: type === 'https' ? 'tls' : 'tcp', ...steps }
}

/** BIG-IP marks a member down after `timeout` without a good response, whereas Haechi counts failed probes. */
function timingOf(monitor: F5Object, context: Context): Part {
  const seconds = (key: string, fallback: number): number => numberOf(monitor, key, fallback, 3600, context) || fallback
  const down = seconds('interval', 5)
  const up = seconds('up-interval', down)
  const timeout = seconds('timeout', 16)
  return given({
    interval: duration(up * 1000),
    downInterval: up === down ? undefined : duration(down * 1000),
    timeout: duration(Math.min(up, timeout) * 1000, 600_000),
    fall: Math.min(100, Math.floor(timeout / up) || 1),
    rise: Math.min(100, 1 + Math.ceil(seconds('time-until-up', 0) / down)),
  })
}

function destinationOf(monitor: F5Object, context: Context): Part {
  const text = valueOf(monitor, 'destination') ?? '*'
  // A transparent monitor's destination lies behind the member.
  if (text === '*' || valueOf(monitor, 'transparent') === 'enabled' || monitor.type.endsWith('icmp')) return {}
  const { host, port } = splitEndpoint(text)
  const address = routedAddress(host, monitor, context.config)?.address
  if (address === undefined || port === undefined) {
    context.note('skipped', monitor, ltmPoolsMessages.unsupported({ name: `destination ${text}` }))
    return {}
  }
  return given({ address: address === '0.0.0.0' || address === '::' ? undefined : address, port: port || undefined })
}

function passiveOf(monitor: F5Object, context: Context): Part {
  context.note('differs', monitor, ltmPoolsMessages.inband())
  const time = duration((numberOf(monitor, 'retry-time', 300, 86_400, context) || 300) * 1000)
  const failures = numberOf(monitor, 'failures', 3, 1000, context) || 1
  return { failures, statuses: '599', ejectionTime: time, maxEjectionTime: time, maxEjected: 100 }
}
