/**
 * Watches for what a successful bind hides: another program on a listener's port (SO_REUSEPORT), and an address that
 * the host does not have (`ip_nonlocal_bind`). It only reports. Closing the port would delay a takeover from that program.
 */
import { about } from '../../../messages/en/common.ts'
import { hostMessages } from '../../../messages/en/host.ts'
import { coded, type Message } from '../../../messages/message.ts'
import { disk } from '../../base/disk/disk.ts'
import type { EffectiveDocument } from '../../config/schema/document.ts'
import { joinHostPort } from '../../config/values/address.ts'
import { collide } from '../../config/values/port-use.ts'
import type { NodeReport } from '../../observe/report.ts'
import type { Service, ServiceContext } from '../context.ts'
import { hasEnded, ownersOf, type Owner } from './owners.ts'
import { hostAddressesOf, placesOf, winnerOf, type Place, type Winner } from './places.ts'

export interface SharedPort {
  readonly listener: string
  readonly winner: Winner
  readonly detail: Message
}

export interface Inspection {
  readonly absent: readonly string[]
  readonly shared: readonly SharedPort[]
}

const topic = 'listener-checks'
const intervalMs = 3000
/** A check is followed by a pause of at least this multiple of its duration, up to `maxIntervalMs`. */
const restPerCheck = 50
const maxIntervalMs = 30_000
/** Longer than an interface takes to come up or a process to end. */
const graceMs = 15_000
const maxAddresses = 256
const maxSharedPorts = 20
const details = { both: hostMessages.portSplit, other: hostMessages.portTaken, haechi: hostMessages.portCovered }
const order: readonly Winner[] = ['both', 'other', 'haechi']

const loadKernel = disk.lazy(() => import('./kernel.ts'))

export class ListenerChecks implements Service {
  readonly #context: ServiceContext
  readonly #now: () => number
  #isStarted = false
  #places: readonly Place[] = []
  #nextCheckMs = 0
  #isChecking = false
  /** By inode: the sockets on the listeners' ports at the last check. */
  #owners = new Map<number, { readonly owner: Owner; readonly sinceMs: number }>()
  #absentSinceMs = new Map<string, number>()
  #found: Inspection = { absent: [], shared: [] }
  #logged: ReadonlySet<string> = new Set()

  constructor(context: ServiceContext, now: () => number = () => performance.now()) {
    this.#context = context
    this.#now = now
  }

  start(): void {
    this.#isStarted = true
    this.#context.peers.listen(topic, (_from, places) => this.#inspect(places as Place[]))
  }

  async listen(document: EffectiveDocument): Promise<void> {
    this.#places = placesOf(document)
    this.#nextCheckMs = 0
  }

  everySecond(): void {
    if (!this.#isChecking && this.#now() >= this.#nextCheckMs) void this.check()
  }

  report(): Pick<NodeReport, 'listenerChecks'> {
    const { absent, shared } = this.#found
    const sharedPorts = shared.map(({ detail, ...port }) => ({ ...port, ...coded('detail', detail) }))
    return { listenerChecks: { absentAddresses: absent, sharedPorts } }
  }

  /** What listeners would meet on each node. `isComplete`: all nodes have responded. */
  async survey(places: readonly Place[]): Promise<{ byNode: Map<string, Inspection>; isComplete: boolean }> {
    if (!this.#isStarted) return { byNode: new Map(), isComplete: false }
    const { peers, nodeId } = this.#context
    const able = this.#context.reports().flatMap(({ id, listenerChecks }) => (listenerChecks ? id : []))
    const nodes = peers.otherNodes.filter((id) => able.includes(id))
    const [own, others] = await Promise.all([this.#inspect(places), peers.query(topic, places, 1000, nodes)])
    const byNode = new Map([[nodeId, own], ...(others.byNode as Map<string, Inspection>)])
    return { byNode, isComplete: peers.otherNodes.every((id) => byNode.has(id)) }
  }

  /** Updates the report, and logs what is new. */
  async check(): Promise<void> {
    const [places, startMs] = [this.#places, this.#now()]
    this.#isChecking = true
    const { absent, shared } = await this.#inspect(places, true)
    this.#isChecking = false
    const nowMs = this.#now()
    if (places !== this.#places) return
    this.#nextCheckMs = nowMs + Math.min(maxIntervalMs, Math.max(intervalMs, (nowMs - startMs) * restPerCheck))
    this.#absentSinceMs = new Map(absent.map((address) => [address, this.#absentSinceMs.get(address) ?? nowMs]))
    this.#found = { absent: absent.filter((address) => nowMs - this.#absentSinceMs.get(address)! >= graceMs), shared }
    const lines = shared.map(({ listener, detail }) => about(`listener ${listener}`, detail).text)
    // In a cluster, another node may have the address.
    if (this.#context.cluster === undefined)
      lines.push(...this.#found.absent.map((address) => `this host does not have the listener address ${address}`))
    for (const line of lines) if (!this.#logged.has(line)) this.#context.log('warn', line)
    this.#logged = new Set(lines)
  }

  /** Finds nothing where netlink is not available. */
  async #inspect(places: readonly Place[], remembers = false): Promise<Inspection> {
    if (places.length === 0) return { absent: [], shared: [] }
    const findAbsent = async (): Promise<string[]> => (await loadKernel()).absentAddresses(hostAddressesOf(places))
    return {
      absent: (await findAbsent().catch(() => [])).slice(0, maxAddresses),
      shared: await this.#sharedPorts(places, remembers).catch(() => []),
    }
  }

  async #sharedPorts(places: readonly Place[], remembers: boolean): Promise<SharedPort[]> {
    const sockets = await (await loadKernel()).listeningSockets(places)
    // At a reload, HAProxy passes its sockets on to a new process.
    const known = new Map([...this.#owners].filter(([, { owner }]) => !hasEnded(owner)))
    const nowMs = this.#now()
    const unknown = sockets.filter(({ inode }) => !known.has(inode))
    const added = unknown.length === 0 ? undefined : await ownersOf(unknown)
    const owners = new Map(
      sockets.map(({ inode }) => [inode, known.get(inode) ?? { owner: added!.get(inode)!, sinceMs: nowMs }]),
    )
    if (remembers) this.#owners = owners
    const shared = new Map<string, SharedPort>()
    for (const socket of sockets) {
      const { owner, sinceMs } = owners.get(socket.inode)!
      if (owner === 'haechi' || (!owner.isCertain && nowMs - sinceMs < graceMs)) continue
      const where = `${socket.transport} ${joinHostPort(socket.address, socket.port)}`
      // Linux shares a port only among the sockets of one user.
      const isExclusive = socket.uid !== process.geteuid!()
      for (const place of places.filter((one) => collide(one, socket))) {
        const [{ listener }, winner] = [place, isExclusive ? 'other' : winnerOf(place, socket)]
        const describe = isExclusive ? hostMessages.portHeld : details[winner]
        if (order.indexOf(winner) <= order.indexOf(shared.get(listener)?.winner ?? 'haechi'))
          shared.set(listener, { listener, winner, detail: describe({ program: owner.name, where }) })
      }
      if (shared.size >= maxSharedPorts) break
    }
    return [...shared.values()].slice(0, maxSharedPorts)
  }
}
