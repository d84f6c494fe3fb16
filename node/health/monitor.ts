/**
 * The active health checks of a node: probes every member at its interval and says when its health changes. The jitter
 * keeps probes of many members, and of many nodes, from falling into step.
 */
import { performance } from 'node:perf_hooks'
import { healthMessages } from '../../messages/en/health.ts'
import { coded, messageAt, type Coded, type Message } from '../../messages/message.ts'
import { durationMs } from '../config/values/duration.ts'
import { checkUsesTls } from '../config/rules/http2-check.ts'
import { patternsOfCheck } from '../config/rules/protocol-check.ts'
import { listEdit } from '../config/values/list-edit.ts'
import { regexOf, type Regex } from '../config/values/regex.ts'
import type { ExpandedMember, HealthCheck, Member, Pool } from '../config/schema/document.ts'
import type { MemberHealth } from '../observe/counters.ts'
import { bytesOf } from './probe/payload.ts'
import { patienceMs, ProbeSlots } from './probe-slots.ts'
import { createProbe, type Probe, type ProbeResult, type ProbeTarget } from './probes.ts'
import { protocolSettings, type OpenPassword } from './probe/settings.ts'
import { afterProbe, afterWrongRole, unchecked, type Transitions } from './transitions.ts'

export interface HealthMonitorOptions {
  /** A member has another health than before, or is new. Called synchronously, also from within `configure`. */
  readonly onChange: (pool: string, member: string, health: MemberHealth, detail: string) => void
  /** After each probe. `durationMs`: milliseconds. */
  readonly onProbe?: (pool: string, member: string, result: ProbeResult) => void
  readonly log?: (level: 'debug' | 'info' | 'warn' | 'error', message: string, fields?: Record<string, unknown>) => void
  /** Wall clock for people, milliseconds since the epoch. */
  readonly now?: () => number
  /** Monotonic milliseconds. */
  readonly monotonic?: () => number
  /** 0 ≤ x < 1. */
  readonly random?: () => number
  readonly probe?: Probe
  /** A further check after each passed probe. Its result replaces the probe's. Must not reject. */
  readonly afterSuccess?: (
    subject: { readonly pool: string; readonly member: Member; readonly check: HealthCheck },
    result: ProbeResult,
    signal: AbortSignal,
  ) => Promise<ProbeResult>
  /** Where the programs of script checks are. Without it such checks fail. */
  readonly checksDirectory?: string
  /** Decrypts the password of a check. Left out: passwords are used as they are written. */
  readonly openPassword?: OpenPassword
  /** Probes at once. Default 64. */
  readonly concurrency?: number
  /** The descriptor limit of the process. Beyond `concurrency`, an eighth of it may wait for the network. Default: none may. */
  readonly descriptors?: number
  /** Milliseconds for which the event loop has been idle. */
  readonly idleMs?: () => number
}

/** `lastProbe` is the result of the last probe; empty before the first. */
export interface MemberHealthStatus extends Coded<'lastProbe'> {
  readonly pool: string
  readonly member: string
  readonly health: MemberHealth
  readonly sinceEpochMs: number
  /** How often it turned between up and down since it is known. */
  readonly turns: number
}

/** What TLS checks need beside the configuration, which only names it (`tls` of the pool). */
export interface CheckCertificates {
  /** `certificates`: PEM. */
  readonly authorities: readonly { readonly name: string; readonly certificates: string }[]
  /** PEM. */
  readonly keyPairs: readonly { readonly name: string; readonly chain: string; readonly key: string }[]
}

export interface HealthMonitor {
  /** The pools as they are from now on. What is known of a member is kept as long as it is the same server. */
  configure(pools: readonly Pool[]): void
  /** For the probes from now on. */
  useCertificates(certificates: CheckCertificates): void
  snapshot(): MemberHealthStatus[]
  /** Undefined: the member is not configured. */
  statusOf(pool: string, member: string): MemberHealthStatus | undefined
  /** Undefined: the member is not configured. */
  healthOf(pool: string, member: string): MemberHealth | undefined
  /**
   * Probes once as the pool's check would, at once and beside all others: the pool need not be configured, and nothing is remembered.
   * Without a check it is whether a connection can be made. `limitMs`: longest time, milliseconds, also for a check that allows more.
   */
  tryMember(pool: Pool, member: Member, limitMs: number): Promise<ProbeResult>
  /** Ends all probes; nothing is called any more. */
  stop(): void
}

interface Watched {
  readonly pool: string
  member: ExpandedMember
  check: HealthCheck
  tls: Pool['tls']
  protocol: Pool['protocol']
  proxyProtocol: Pool['sendProxyProtocol']
  transitions: Transitions
  health: MemberHealth
  sinceEpochMs: number
  lastProbe: Message | string
  timer: NodeJS.Timeout | undefined
  /** A probe waits for its turn or runs; aborting it forgets its result. */
  running: AbortController | undefined
}

/** The fields of a pool that probes depend on. */
const probeSettings = ['healthCheck', 'tls', 'protocol', 'sendProxyProtocol'] as const

/** Of the interval, to either side. */
const jitter = 0.1
const maxWaitingProbes = 8192

export function createHealthMonitor(options: HealthMonitorOptions): HealthMonitor {
  return new Monitor(options)
}

class Monitor implements HealthMonitor {
  readonly #options: HealthMonitorOptions
  readonly #now: () => number
  readonly #monotonic: () => number
  readonly #random: () => number
  readonly #slots: ProbeSlots<AbortController>
  readonly #probe: Probe
  readonly #watched = new Map<string, Watched>()
  #pools = new Map<string, Pool>()
  #certificates: CheckCertificates = { authorities: [], keyPairs: [] }
  /** By their text: compiled once for all probes. */
  readonly #patterns = new Map<string, Regex>()
  #slotTimer: NodeJS.Timeout | undefined
  /** By pool, so that each has its turn: one whose many members do not answer must not delay the others' probes. */
  readonly #waiting = new Map<string, Map<Watched, AbortController>>()
  #stopped = false

  constructor(options: HealthMonitorOptions) {
    this.#options = options
    this.#now = options.now ?? Date.now
    this.#monotonic = options.monotonic ?? (() => performance.now())
    this.#random = options.random ?? Math.random
    this.#slots = new ProbeSlots(
      options.concurrency ?? 64,
      Math.min(maxWaitingProbes, Math.floor((options.descriptors ?? 0) / 8)),
      options.idleMs ?? (() => performance.nodeTiming.idleTime),
    )
    this.#probe = options.probe ?? createProbe(options.checksDirectory)
  }

  configure(pools: readonly Pool[]): void {
    if (this.#stopped) return
    const patterns = new Set(pools.flatMap(({ healthCheck }) => patternsOfCheck(healthCheck)))
    for (const text of this.#patterns.keys()) if (!patterns.has(text)) this.#patterns.delete(text)
    const before = this.#pools
    this.#pools = new Map(pools.map((pool) => [pool.name, pool]))
    for (const pool of pools) this.#configurePool(pool, before.get(pool.name))
    for (const { name, members } of before.values())
      if (!this.#pools.has(name)) for (const member of members) this.#remove(name, member)
  }

  /** Members that are the same objects under the same settings are skipped: discovery changes a few of thousands. */
  #configurePool(pool: Pool, before: Pool | undefined): void {
    const known = before?.members ?? []
    const { removed, inserted } = listEdit(known, pool.members)
    const hasSameSettings = probeSettings.every((name) => before?.[name] === pool[name])
    const changed = hasSameSettings ? inserted.map(([, member]) => member) : pool.members
    for (const member of changed) {
      const key = `${pool.name}/${member.name}`
      const watched = this.#watched.get(key)
      if (watched === undefined) this.#add(key, pool, member)
      else this.#update(watched, pool, member)
    }
    const staying = new Set(changed.map(({ name }) => name))
    for (const index of removed) if (!staying.has(known[index]!.name)) this.#remove(pool.name, known[index]!)
  }

  #remove(pool: string, { name }: Member): void {
    const watched = this.#watched.get(`${pool}/${name}`)
    if (watched !== undefined) this.#rest(watched)
    this.#watched.delete(`${pool}/${name}`)
  }

  healthOf(pool: string, member: string): MemberHealth | undefined {
    return this.#watched.get(`${pool}/${member}`)?.health
  }

  useCertificates(certificates: CheckCertificates): void {
    this.#certificates = certificates
  }

  snapshot(): MemberHealthStatus[] {
    return [...this.#watched.values()].map(({ pool, member }) => this.statusOf(pool, member.name)!)
  }

  statusOf(pool: string, member: string): MemberHealthStatus | undefined {
    const watched = this.#watched.get(`${pool}/${member}`)
    if (watched === undefined) return undefined
    const { health, sinceEpochMs, lastProbe, transitions } = watched
    return { pool, member, health, sinceEpochMs, turns: transitions.turns, ...coded('lastProbe', lastProbe) }
  }

  tryMember(pool: Pool, member: Member, limitMs: number): Promise<ProbeResult> {
    const { healthCheck: check, tls, sendProxyProtocol: proxyProtocol } = pool
    const target = targetOf(
      { member, check, tls, proxyProtocol },
      this.#certificates,
      check.expectBodyPattern === undefined ? undefined : regexOf(check.expectBodyPattern),
    )
    const settings = protocolSettings(check, pool, member, regexOf, this.#options.openPassword)
    // The time that a program waits for its turn does not count against its own.
    return this.#probe(
      { ...target, ...settings, timeoutMs: Math.min(target.timeoutMs, limitMs) },
      this.#monotonic,
      AbortSignal.timeout(2 * limitMs),
    )
  }

  stop(): void {
    this.#stopped = true
    for (const watched of this.#watched.values()) this.#rest(watched)
    this.#watched.clear()
  }

  #add(key: string, pool: Pool, member: Member): void {
    const watched: Watched = {
      pool: pool.name,
      member,
      check: pool.healthCheck,
      tls: pool.tls,
      protocol: pool.protocol,
      proxyProtocol: pool.sendProxyProtocol,
      transitions: unchecked,
      health: healthOf(member, pool.healthCheck, unchecked),
      sinceEpochMs: this.#now(),
      lastProbe: '',
      timer: undefined,
      running: undefined,
    }
    this.#watched.set(key, watched)
    this.#options.onChange(watched.pool, member.name, watched.health, '')
    this.#start(watched)
  }

  #update(watched: Watched, pool: Pool, member: Member): void {
    const moved = member.address !== watched.member.address || member.port !== watched.member.port
    const otherPort = member.checkPort !== watched.member.checkPort
    const otherCheck = otherPort || JSON.stringify(pool.healthCheck) !== JSON.stringify(watched.check)
    const unprobedBefore = watched.check.type === 'none'
    const disabled = member.state === 'disabled'
    const enabledAgain = watched.member.state === 'disabled' && !disabled
    watched.member = member
    watched.check = pool.healthCheck
    watched.tls = pool.tls
    watched.protocol = pool.protocol
    watched.proxyProtocol = pool.sendProxyProtocol
    // Another server, or one that was not looked at: what was known says nothing about now.
    if (moved || enabledAgain) {
      watched.transitions = unchecked
      watched.lastProbe = ''
    } else if (otherCheck) {
      // The same server, looked at in another way: it keeps its standing until the new probes have spoken, so that a
      // changed path does not take a whole pool out of service for a moment.
      watched.transitions = {
        ...watched.transitions,
        verdict: unprobedBefore ? 'up' : watched.transitions.verdict,
        against: 0,
      }
    }
    if (moved || otherCheck || disabled) this.#rest(watched)
    this.#show(watched, 'configured')
    if (watched.timer === undefined && watched.running === undefined) this.#start(watched)
  }

  #start(watched: Watched): void {
    if (!probed(watched)) return
    // The first verdict should be there soon: up to half a second, or less when the interval is shorter.
    this.#schedule(watched, this.#random() * Math.min(500, durationMs(watched.check.interval)))
  }

  #rest(watched: Watched): void {
    clearTimeout(watched.timer)
    watched.timer = undefined
    const { running } = watched
    watched.running = undefined
    this.#leave(watched)
    running?.abort()
  }

  #schedule(watched: Watched, delayMs: number): void {
    watched.timer = setTimeout(() => {
      watched.timer = undefined
      const controller = new AbortController()
      watched.running = controller
      if (!countsAsProbe(watched)) return void this.#run(watched, controller)
      this.#wait(watched, controller)
      this.#next()
    }, delayMs)
  }

  #wait(watched: Watched, controller: AbortController): void {
    let ofPool = this.#waiting.get(watched.pool)
    if (ofPool === undefined) this.#waiting.set(watched.pool, (ofPool = new Map()))
    ofPool.set(watched, controller)
  }

  #leave(watched: Watched): void {
    const ofPool = this.#waiting.get(watched.pool)
    if (ofPool?.delete(watched) === true && ofPool.size === 0) this.#waiting.delete(watched.pool)
  }

  async #run(watched: Watched, controller: AbortController): Promise<void> {
    const counts = countsAsProbe(watched)
    if (counts) this.#slots.start(controller)
    const startedMs = this.#monotonic()
    const { expectBodyPattern } = watched.check
    const target = targetOf(
      watched,
      this.#certificates,
      expectBodyPattern === undefined ? undefined : this.#patternOf(expectBodyPattern),
    )
    const compile = (text: string): Regex => this.#patternOf(text)
    const settings = protocolSettings(watched.check, watched, watched.member, compile, this.#options.openPassword)
    let result = await this.#probe({ ...target, ...settings }, this.#monotonic, controller.signal)
    const { afterSuccess } = this.#options
    if (result.success && afterSuccess !== undefined) result = await afterSuccess(watched, result, controller.signal)
    if (counts) this.#slots.finish(controller)
    this.#next()
    if (watched.running !== controller) return
    watched.running = undefined
    watched.lastProbe = messageAt(result, 'detail')
    if (result.wrongRole === true) watched.transitions = afterWrongRole(watched.transitions, watched.check)
    else if (result.inconclusive !== true) {
      watched.transitions = afterProbe(watched.transitions, result.success, watched.check)
    }
    const { pool, member } = watched
    this.#options.onProbe?.(pool, member.name, result)
    this.#show(watched, result.detail)
    // A callback may have reconfigured or stopped the monitor.
    const busy = watched.timer !== undefined || watched.running !== undefined
    if (this.#stopped || busy || !this.#isWatched(watched) || !probed(watched)) return
    const { interval, downInterval = interval } = watched.check
    const intervalMs =
      durationMs(watched.transitions.verdict === 'down' ? downInterval : interval) *
      (1 - jitter + 2 * jitter * this.#random())
    this.#schedule(watched, Math.max(1, intervalMs - (this.#monotonic() - startedMs)))
  }

  #patternOf(text: string): Regex {
    let pattern = this.#patterns.get(text)
    if (pattern === undefined) this.#patterns.set(text, (pattern = regexOf(text)))
    return pattern
  }

  #isWatched(watched: Watched): boolean {
    return this.#watched.get(`${watched.pool}/${watched.member.name}`) === watched
  }

  /** Starts queued probes while there is room. */
  #next(): void {
    while (this.#waiting.size > 0 && this.#slots.hasRoom()) {
      const [pool, ofPool] = this.#waiting.entries().next().value!
      const [watched, controller] = ofPool.entries().next().value!
      ofPool.delete(watched)
      // The pool goes behind the others.
      this.#waiting.delete(pool)
      if (ofPool.size > 0) this.#waiting.set(pool, ofPool)
      void this.#run(watched, controller)
    }
    if (this.#waiting.size === 0 || this.#slotTimer !== undefined) return
    this.#slotTimer = setTimeout(() => {
      this.#slotTimer = undefined
      this.#next()
    }, patienceMs).unref()
  }

  #show(watched: Watched, detail: string): void {
    const health = healthOf(watched.member, watched.check, watched.transitions)
    if (health === watched.health) return
    const before = watched.health
    watched.health = health
    watched.sinceEpochMs = this.#now()
    const { pool, member } = watched
    const fields = { pool, member: member.name, before, detail }
    this.#options.log?.(health === 'down' ? 'warn' : 'info', `member ${pool}/${member.name} is ${health}`, fields)
    this.#options.onChange(pool, member.name, health, detail)
  }
}

function healthOf(member: Member, check: HealthCheck, { verdict }: Transitions): MemberHealth {
  if (member.state === 'disabled') return 'disabled'
  if (member.state === 'drain') return 'draining'
  return check.type === 'none' ? 'up' : verdict
}

function probed({ member, check }: Watched): boolean {
  return member.state !== 'disabled' && check.type !== 'none'
}

/** Programs wait for a turn of their own (`script-probe.ts`), and must not wait in the place of others. */
function countsAsProbe({ check }: Watched): boolean {
  return check.type !== 'script'
}

function targetOf(
  { member, check, tls, proxyProtocol = 'off' }: Pick<Watched, 'member' | 'check' | 'tls' | 'proxyProtocol'>,
  certificates: CheckCertificates,
  expectBodyPattern: Regex | undefined,
): ProbeTarget {
  const { maxLatency, method, headers, expectBody, verify, sni, send, expect, script } = check
  const checkPort = member.checkPort ?? check.port
  return {
    ...(member.hostName === undefined || check.address !== undefined ? {} : { hostName: member.hostName }),
    ...(checkUsesTls(check, tls) ? trustOf(tls, verify ?? false, certificates) : {}),
    // A member without a check is not probed.
    type: check.type === 'none' ? 'tcp' : check.type,
    address: check.address ?? member.address,
    port: checkPort ?? member.port,
    // A port of its own for checks is not the one that expects the header.
    ...(proxyProtocol === 'off' || checkPort !== undefined || check.address !== undefined ? {} : { proxyProtocol }),
    path: check.path,
    host: check.host,
    expectStatus: check.expectStatus,
    timeoutMs: durationMs(check.timeout),
    ...(maxLatency === undefined ? {} : { maxLatencyMs: durationMs(maxLatency) }),
    ...(method === undefined ? {} : { method }),
    ...(headers === undefined ? {} : { headers }),
    ...(expectBody === undefined ? {} : { expectBody }),
    ...(expectBodyPattern === undefined ? {} : { expectBodyPattern }),
    ...(verify === undefined ? {} : { verify }),
    ...(sni === undefined ? {} : { sni }),
    ...(send === undefined ? {} : { send: bytesOf(send) }),
    ...(expect === undefined ? {} : { expect: bytesOf(expect) }),
    ...(script === undefined ? {} : { script }),
  }
}

/** What the pool's own TLS says about whom to believe, and what to show. */
function trustOf(
  tls: Pool['tls'],
  verify: boolean,
  { authorities, keyPairs }: CheckCertificates,
): Partial<ProbeTarget> {
  if (tls === undefined) return {}
  const authority = authorities.find(({ name }) => name === tls.authority)
  const keyPair = keyPairs.find(({ name }) => name === tls.certificate)
  if (verify && tls.authority !== undefined && authority === undefined)
    return { fault: healthMessages.unknownAuthority({ name: tls.authority }) }
  if (tls.certificate !== undefined && keyPair === undefined)
    return { fault: healthMessages.unknownCertificate({ name: tls.certificate }) }
  return {
    // A check that names its own comes after this.
    ...(tls.serverName === '' ? {} : { sni: tls.serverName }),
    ...(authority === undefined ? {} : { authorities: authority.certificates }),
    ...(keyPair === undefined ? {} : { keyPair: { chain: keyPair.chain, key: keyPair.key } }),
  }
}
