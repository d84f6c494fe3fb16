/** One system with its own lab, servers and clients: it plays rounds, and keeps what the clients saw. */
import { setTimeout as delay } from 'node:timers/promises'
import { makeHardware } from '../../lab/hardware.ts'
import { createLab, type Lab } from '../../lab/lab.ts'
import { must } from '../../lab/network.ts'
import { scratchDirectory, type Owner } from '../../lab/program.ts'
import { checkOut, currentCheckout } from '../../release/checkout.ts'
import { monotonicMs } from '../measure/clock.ts'
import type { DrawnEvent, Kind, Round } from './draw.ts'
import { figuresOf, type Evidence, type Figures, type Played, type Stop } from './figures.ts'
import { Haechi } from './haechi.ts'
import { pause, playMachineEvent, standbyOf } from './machine-events.ts'
import { playOperatorEvent } from './operator-events.ts'
import { clientsOf, readOwners } from './owners.ts'
import { Peer } from './peer.ts'
import type { ClientCommand, Records, SessionRecord } from './records.ts'
import { Remote } from './remote.ts'
import { playServerEvent } from './server-events.ts'
import { Servers } from './servers.ts'
import { clientAddresses, sites } from './sites.ts'
import { makeSmallMtuPath } from './small-mtu.ts'
import type { CriticalAlarm, System } from './system.ts'

/** The names of the systems that are not commits. */
export const peerName: string = 'peer'
export const treeName: string = 'tree'

/** Clients continue for this long after an event. A reset follows a pause within 4 s, and a server's return takes 10 s. */
const aftermathMs: Record<Kind, number> = { machines: 5000, servers: 14_000, operator: 10_000 }
/** Longer than a failover, and shorter than the default `pauseTolerance`. */
const leadingPauseMs: number = 1500
/** An ejection lasts up to a minute. */
const wholeWithinMs: number = 120_000

export class Contestant {
  readonly name: string
  readonly #lab: Lab
  readonly #system: System
  readonly #servers: Servers
  readonly #clients: Remote<ClientCommand, Records>
  readonly #played: Played[][] = []
  readonly #records: Records[] = []
  readonly #alarms: CriticalAlarm[] = []
  #sessions: readonly SessionRecord[] = []
  #holder: string = ''
  /** When the coming round began. */
  #fromMs: number = 0
  #leadError: string | undefined

  /** Makes the lab, which `owner` removes. `name`: `peer`, `tree` or a commit. */
  static async create(owner: Owner, name: string, labName: string): Promise<Contestant> {
    const lab = await createLab({ name: labName, kind: 'pair' })
    try {
      if (name === peerName) return new Contestant(owner, name, lab, new Peer(lab))
      const checkout = name === treeName ? currentCheckout : checkOut(name, scratchDirectory(owner))
      return new Contestant(owner, name, lab, new Haechi(lab, checkout))
    } finally {
      // Registered last, so that the processes end before their directories are removed.
      owner.teardown(() => lab.destroy())
    }
  }

  private constructor(owner: Owner, name: string, lab: Lab, system: System) {
    this.name = name
    this.#lab = lab
    this.#system = system
    this.#servers = new Servers(owner, lab)
    this.#clients = new Remote(lab.host('client'), new URL('client-program.ts', import.meta.url))
  }

  /** Starts the servers and the system with the sites that these events need. */
  async start(all: readonly DrawnEvent[]): Promise<void> {
    const events = this.#playable(all)
    // Every run has an imported and a published site, so that no configuration file is empty.
    const used = [...new Set([sites[0]!, sites.at(-1)!, ...events.flatMap((event) => event.sites)])]
    const addresses = clientAddresses.map((address) => `address add ${address}/24 dev eth0\n`).join('')
    await must('client addresses', ['ip', '-n', this.#lab.host('client').namespace, '-batch', '-'], addresses)
    await makeSmallMtuPath(this.#lab)
    if (events.some(({ name }) => name.startsWith('slow-disk'))) await makeHardware(this.#lab)
    if (events.some(({ kind }) => kind === 'operator')) await this.#servers.startNew()
    await this.#servers.start(used)
    await this.#system.start(used)
    await this.#system.waitWhole(wholeWithinMs)
  }

  /** Waits for a whole system. Call it before the first round. */
  async prepare(): Promise<void> {
    this.#holder = await this.#system.waitWhole(wholeWithinMs)
    await this.#clients.send({ type: 'stop', closesConnections: true })
  }

  /**
   * Ends the previous round. If a machine event comes and the standby has no connections, it pauses the holder first, which
   * counts for the coming event. keepalived does not move the VIP in a pause, so the peer gets none.
   */
  async lead(round: Round): Promise<void> {
    const event = this.#playable(round)[0]
    if (event === undefined) return
    await this.#collect({ type: 'stop', closesConnections: false })
    this.#fromMs = monotonicMs()
    this.#leadError = undefined
    if (event.kind !== 'machines' || this.#system instanceof Peer || (await this.#countKept()) > 0) return
    await this.#send({ type: 'open', sites: event.sites })
    await delay(event.leadMs)
    await pause(this.#lab, this.#system, [this.#holder], leadingPauseMs).catch(
      (error: Error) => (this.#leadError = error.message),
    )
    await delay(aftermathMs.machines)
    const error = await this.#waitWhole()
    this.#leadError ??= error
  }

  /** Plays the events of a round at once, and waits until the system is whole again. Call `lead` first. */
  async play(round: Round): Promise<void> {
    const events = this.#playable(round)
    if (events.length === 0) return
    const { kind } = events[0]!
    await this.#send({ type: 'open', sites: events.flatMap((event) => event.sites) })
    await this.#send({ type: 'start', events })
    const played = await Promise.all(events.map((event) => this.#playEvent(event)))
    await this.#send({ type: 'enlarge' })
    await delay(aftermathMs[kind])
    // The end of an ejection needs no clients. After a machine event, they continue until the next one.
    if (kind !== 'machines') await this.#collect({ type: 'stop', closesConnections: true })
    const error = (await this.#waitWhole()) ?? this.#leadError
    if (kind === 'machines') {
      // A client that only waits may never learn that its node has stopped.
      const { owners, stops } = played[0]!
      const stopped = [...owners].filter(([, owner]) => stops.some(({ machine }) => machine === owner))
      await this.#collect({ type: 'close', endpoints: stopped.map(([endpoint]) => endpoint) })
    }
    this.#played.push(played.map((one) => (error === undefined ? one : { error, ...one })))
  }

  /** Closes the long-lived connections. What happened since the last event counts for that event. */
  async finish(): Promise<void> {
    await this.#collect({ type: 'stop', closesConnections: true })
  }

  /** The figures so far; undefined for an event that this system does not play. */
  figures(event: DrawnEvent): Figures | undefined {
    const index = this.#played.findIndex((round) => round.some((one) => one.event === event))
    const played = this.#played[index]?.find((one) => one.event === event)
    if (played === undefined) return undefined
    const evidence: Evidence = {
      requests: this.#records.flatMap(({ requests }) => requests),
      breaks: this.#records.flatMap(({ breaks }) => breaks),
      claims: this.#records.flatMap(({ claims }) => claims),
      alarms: this.#alarms,
      sessions: this.#sessions,
      controls: this.#played.flat().filter((one) => one.event.isControl),
      repeatedForms: this.#servers.repeatedForms(),
    }
    return figuresOf({ ...played, toMs: this.#played[index + 1]?.[0]?.fromMs ?? Infinity }, evidence)
  }

  #playable(events: readonly DrawnEvent[]): DrawnEvent[] {
    return events.filter(({ kind }) => kind !== 'operator' || this.#system instanceof Haechi)
  }

  /** Returns why the system did not become whole; undefined if it did. */
  #waitWhole(): Promise<string | undefined> {
    return this.#system.waitWhole(wholeWithinMs).then(
      (holder) => void (this.#holder = holder),
      (failure: Error) => failure.message,
    )
  }

  async #countKept(): Promise<number> {
    return (await clientsOf(this.#lab, standbyOf(this.#holder))).length
  }

  async #send(command: ClientCommand): Promise<void> {
    this.#records.push(await this.#clients.send(command))
  }

  /** Sends the command, and also reads the alarms and the servers' records. */
  async #collect(command: ClientCommand): Promise<void> {
    await this.#send(command)
    this.#sessions = await this.#servers.sessions()
    // A node that does not respond is reported by `waitWhole`.
    this.#alarms.push(...(await this.#system.criticalAlarms().catch(() => [])))
  }

  async #playEvent(event: DrawnEvent): Promise<Played> {
    await delay(event.leadMs)
    const [owners, kept] = await Promise.all([readOwners(this.#lab), this.#countKept()])
    const stops: Stop[] = []
    const beganMs = monotonicMs()
    const outcome = await this.#inject(event, (stop) => stops.push(stop)).then(
      () => ({}),
      (error: Error) => ({ error: error.message }),
    )
    const times = { fromMs: this.#fromMs, toMs: Infinity, beganMs, endedMs: monotonicMs() }
    return { event, owners, kept, stops, ...times, ...outcome }
  }

  #inject(event: DrawnEvent, onStop: (stop: Stop) => void): Promise<void> {
    if (event.kind === 'operator' && this.#system instanceof Haechi) return playOperatorEvent(this.#system, event)
    if (event.kind === 'servers') return playServerEvent(this.#servers, event)
    return playMachineEvent(this.#lab, this.#system, event, this.#holder, onStop)
  }
}
