/** Plays one draw on a booted cluster: changes, faults and restarts, the operator's recovery, and a failover. */
import { setTimeout as delay } from 'node:timers/promises'
import { equalHashes } from '../lab/agreement.ts'
import { describe, type LabNode } from '../lab/cluster.ts'
import { waitFor } from '../lab/wait.ts'
import { firstChange, submitChange } from './changes.ts'
import { damageDisk } from './disks.ts'
import type { Draw, Fault, Role } from './draw.ts'
import { followAdvice } from './operator.ts'
import type { Site } from './site.ts'
import { verdictOf, type Step, type Violation } from './verdict.ts'
import { isWhole, Watcher, type Sample } from './watcher.ts'

export interface DrawRecord {
  readonly violations: readonly Violation[]
  readonly steps: readonly Step[]
}

/** The time limit of everything that must happen. */
const limitMs = 60_000
/** How long the operator waits for what may never happen, such as a leader among damaged members. */
const patienceMs = 15_000
/** The time that a running member gets to notice damage, before it loses power. */
const noticeMs = 8000

const isServed = ({ served }: Sample): boolean => served !== undefined

export class DrawRun {
  readonly #site: Site
  readonly #draw: Draw
  readonly #holder: LabNode
  readonly #log: (line: string) => void
  readonly #watcher: Watcher
  readonly #acknowledged = [firstChange]
  readonly #violations: Violation[] = []

  constructor(site: Site, draw: Draw, holder: LabNode, log: (line: string) => void) {
    this.#site = site
    this.#draw = draw
    this.#holder = holder
    this.#log = log
    this.#watcher = new Watcher(site.lab)
  }

  /** @throws Error if the situation could not be set up */
  async run(): Promise<DrawRecord> {
    const [site, draw, watcher] = [this.#site, this.#draw, this.#watcher]
    try {
      await this.#makeHistory()
      await this.#injectLiveFaults()
      await this.#restart()
      if (draw.faults.some(({ kind }) => kind === 'full')) {
        await this.#expect('outage', 'the client is served from full disks', isServed)
        site.freeDisks()
      }
      const asked = draw.asked.map((role) => this.#member(role))
      const kept = draw.kept && this.#member(draw.kept)
      const recovery = await followAdvice({ site, watcher, asked, kept, log: this.#log })
      this.#violations.push(...verdictOf(draw, { ...recovery, acknowledged: this.#acknowledged }))
      if (recovery.outcome === 'whole') await this.#proveFailover(recovery.served ?? [])
      return { violations: this.#violations, steps: recovery.steps }
    } finally {
      this.#violations.push(...(await watcher.stop()))
    }
  }

  async #makeHistory(): Promise<void> {
    const { event, changes, quietMs, faults } = this.#draw
    this.#log(`${this.#holder.name} is the holder`)
    for (const { role, kind } of faults) if (kind === 'reverted') this.#site.save(this.#member(role), 'snapshot')
    if (event === 'upgrade-finish') await this.#post(this.#holder, '/upgrade/finish')
    if (!(await this.#change('before', changes, limitMs))) throw new Error('the healthy cluster refused a change')
    await equalHashes(this.#site.lab, limitMs)
    await delay(quietMs)
    const healthy = await this.#watcher.until(isWhole, limitMs)
    if (!isWhole(healthy)) throw new Error(`before any fault, ${healthy.lack}`)
    if (event !== 'anchor') return
    await this.#site.powerOff([this.#member('witness')])
    const isAnchored = ({ statuses }: Sample): boolean =>
      statuses.filter(({ dynamicQuorum }) => dynamicQuorum?.anchor === this.#holder.name).length === 2
    if (!isAnchored(await this.#watcher.until(isAnchored, limitMs))) throw new Error('the holder is no anchor node')
    await this.#change('anchored', 1, limitMs)
  }

  async #injectLiveFaults(): Promise<void> {
    const faults = this.#draw.faults.filter(({ isLive }) => isLive)
    if (faults.length === 0) return
    for (const fault of faults) this.#inject(fault)
    await Promise.all([this.#change('during', 4, noticeMs), this.#watcher.until(() => false, noticeMs)])
    await this.#expect('outage', 'the client is served after a fault on running members', isServed)
  }

  async #restart(): Promise<void> {
    const { faults, restart, late } = this.#draw
    const all = this.#site.lab.nodes()
    const last = late && this.#member(late.role)
    const rounds = restart === 'in-turn' ? faults.map((fault) => [fault]) : [faults]
    for (const round of rounds) {
      if (restart === 'clean-stop') for (const { role } of round) await this.#site.stopService(this.#member(role))
      await this.#site.powerOff(restart === 'power-cut' ? all : round.map(({ role }) => this.#member(role)))
      for (const fault of round) if (!fault.isLive) this.#inject(fault)
      await this.#site.powerOn(all.filter((node) => node !== last))
      this.#log('power is back')
      // The others take a moment to notice that a member was away.
      await this.#watcher.until((sample) => !isWhole(sample), 3000)
      if (round !== rounds.at(-1)) await this.#expect('no-self-repair', 'one member repairs itself', isWhole)
    }
    if (late === undefined) return
    const hasMajority = faults.every(({ role, kind }) => role === late.role || kind === 'reverted')
    const wasServed = isServed(await this.#watcher.until(isServed, hasMajority ? limitMs : patienceMs))
    if (wasServed) await this.#change('meanwhile', late.changes, patienceMs)
    await this.#site.powerOn(all)
    this.#log(`${late.role} starts`)
    await this.#watcher.until(({ statuses }) => statuses.length === 2, patienceMs)
    if (wasServed) await this.#expect('outage', `the client is still served when the ${late.role} is back`, isServed)
  }

  /** A cluster that looks whole must accept a change, and serve the same from its other node. */
  async #proveFailover(history: readonly string[]): Promise<void> {
    await this.#change('after', 1, limitMs)
    const expected = [...history, 'after-1'].join(' ')
    const isCurrent = ({ served }: Sample): boolean => served?.join(' ') === expected
    const before = await this.#expect('not-whole', 'a new change is served', (now) => isWhole(now) && isCurrent(now))
    if (before === undefined) return
    const holder = this.#site.lab.node(before.statuses[0]!.vips[0]!.holder)
    // A pair survives only a clean stop.
    await (this.#draw.layout === 'pair' ? this.#site.stopService(holder) : this.#site.powerOff([holder]))
    await this.#expect('not-whole', `the same is served without ${holder.name}`, isCurrent)
  }

  #inject({ role, kind }: Fault): void {
    const node = this.#member(role)
    this.#log(`${node.name}: ${kind}`)
    if (kind === 'reverted') this.#site.revert(node, 'snapshot')
    else if (kind === 'full') this.#site.keepFull(node)
    else this.#log(`damaged files: ${damageDisk(node.directory, kind).join(' ') || 'none'}`)
  }

  /** Submits changes through each node in turn. Returns whether all were acknowledged. */
  async #change(phase: string, count: number, timeoutMs: number): Promise<boolean> {
    const { plan, cluster } = this.#site.lab
    let attempts = 0
    for (let number = 1; number <= count; number++) {
      const name = `${phase}-${number}`
      const submit = () => submitChange(plan, cluster.serving()[attempts++ % 2]!, name)
      try {
        await waitFor(`change ${name}`, submit, { timeoutMs, everyMs: 100 })
      } catch (error) {
        this.#log((error as Error).message)
        return false
      }
      this.#acknowledged.push(name)
    }
    this.#log(`acknowledged: ${this.#acknowledged.join(' ')}`)
    return true
  }

  /** Returns the sample that meets the condition, or records a violation. */
  async #expect(rule: string, what: string, isMet: (sample: Sample) => boolean): Promise<Sample | undefined> {
    const sample = await this.#watcher.until(isMet, limitMs)
    if (isMet(sample)) return sample
    const response = sample.served?.join(' ') ?? 'none'
    this.#violations.push({ rule, text: `expected that ${what}; response: ${response}; ${sample.lack}` })
    return undefined
  }

  async #post(node: LabNode, path: string): Promise<void> {
    const { status, body } = await node.api('POST', path)
    if (status !== 200) throw new Error(`POST ${path}: ${status} ${describe(body)}`)
  }

  #member(role: Role): LabNode {
    const { lab } = this.#site
    if (role === 'witness') return lab.node('witness')
    return role === 'holder' ? this.#holder : lab.cluster.serving().find((node) => node !== this.#holder)!
  }
}
