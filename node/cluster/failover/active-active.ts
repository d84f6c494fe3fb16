/**
 * Runs this node's `active-active` VIPs. Each address is on `lo`, and the BGP daemon BIRD advertises it to the routers
 * while the node can serve. Such a VIP has many holders, so it needs no lease. A clean shutdown withdraws the routes
 * first; after a crash, BIRD dies with its parent, the data plane process.
 */
import { polledInterfaces } from '../../../libc/last-known.ts'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import ipaddr from 'ipaddr.js'
import { nodeMessages } from '../../../messages/en/node.ts'
import { coded, messageAt, textOf } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import { interfaceFor } from '../../../vip/kernel/addresses.ts'
import { AnycastAddresses } from '../../../vip/bgp/anycast.ts'
import type { BirdPlan } from '../../../vip/bgp/bird-config.ts'
import { Bird, type BirdStatus } from '../../../vip/bgp/bird.ts'
import { DefaultRoutes } from '../../../vip/bgp/default-routes.ts'
import { waitAtMost } from '../../../vip/bgp/disk.ts'
import { StrayPackets } from '../../../vip/bgp/stray.ts'
import { nextInRing, type NextNode } from '../../../vip/bgp/stray-packets.ts'
import type { LeaseMap } from '../../../vip/fence/lease-map.ts'
import { disk, waitingDisk } from '../../base/disk/disk.ts'
import { isStorageStalled } from '../../base/threads/storage-flag.ts'
import { fileResponds } from '../../state/disk-stalls/disk-access.ts'
import type { VipState } from '../../../vip/kernel/types.ts'
import type { BgpReport, NodeReport } from '../../observe/report.ts'
import { openPassword } from '../../traffic/certificates/passwords.ts'
import type { Sealer } from '../../traffic/certificates/seal.ts'
import { durationMs } from '../../config/values/duration.ts'
import type { ConfigurationDocument, EffectiveDocument, Vip } from '../../config/schema/document.ts'
import { activeActiveScope, type Comparison, type Withdrawal } from '../../base/ipc/measurements.ts'
import type { ListenerCounters } from '../../observe/counters.ts'
import type { Log } from '../../observe/node-log/log.ts'
import { vipListeners } from '../../config/schema/vip-listeners.ts'
import { affectsAddress } from '../../observe/listener-errors.ts'
import { addressesOf } from '../../config/values/listener-address.ts'

/** Time between setting the GRACEFUL_SHUTDOWN community and withdrawing the routes, for routers to move traffic. */
const leavingMs = 1000
/** How long a change of the routes waits for nft, which needs the disk. */
const strayWaitMs = 1000

export interface ActiveActiveOptions {
  readonly nodeId: string
  /** This node's cluster address, without the port. */
  readonly address: string
  readonly directory: string
  readonly sealer: Sealer | undefined
  readonly log: Log
  readonly changed: () => void
  readonly leaseMap?: LeaseMap | undefined
  /** Called when the BFD session with another node has gone down. */
  readonly peerLost?: (node: string) => void
}

/** The inputs that decide whether this node advertises a VIP. */
export interface Fitness {
  /** Why this node cannot serve at all, or empty. */
  readonly unfit: Reason
  readonly listeners: readonly ListenerCounters[]
  /** The latest status reports of the other nodes. */
  readonly others: readonly NodeReport[]
  readonly withdrawals: Comparison['withdrawals']
}

type VipReport = NodeReport['vips'][number] & { readonly state: VipState }

export class ActiveActive {
  readonly #options: ActiveActiveOptions
  readonly #addresses: AnycastAddresses
  readonly #bird: Bird
  readonly #defaultRoutes = new DefaultRoutes()
  #document: EffectiveDocument | undefined
  /** Names of the VIPs that are advertised to the routers. */
  #announced: readonly string[] = []
  /** Each VIP's state, and the wall-clock time of its last change. */
  #states = new Map<string, { readonly state: string; readonly sinceEpochMs: number }>()
  #addressErrors: ReadonlyMap<string, Reason> = new Map()
  /** Why a configured VIP is not advertised, by name. */
  #withheld = new Map<string, Reason>()
  #problems: readonly Reason[] = []
  readonly #stray = new StrayPackets(
    disk,
    async () => !isStorageStalled() && (await fileResponds('/usr/sbin/nft', 200)),
  )
  #strayError: Reason = ''
  /** The other nodes that share a directly attached network with this one. */
  #peers: readonly Peer[] = []
  /** Addresses of the nodes whose BFD session is down. BFD notices a failure seconds before status reports expire. */
  readonly #lost = new Set<string>()
  /** When the drain of this node began, by performance.now(). */
  #drainingSinceMs: number | undefined
  #stopping = false

  constructor(options: ActiveActiveOptions) {
    this.#options = options
    this.#addresses = new AnycastAddresses(options.leaseMap)
    this.#bird = new Bird({
      directory: join(options.directory, 'bird'),
      disk: waitingDisk,
      log: options.log,
      onChange: options.changed,
      onPeer: (address, up) => {
        if (up) this.#lost.delete(address)
        else this.#lost.add(address)
        const peer = this.#peers.find((one) => one.address === address)
        if (!up && peer !== undefined) options.peerLost?.(peer.id)
        void this.#updateStrayRing()
      },
    })
  }

  /** Whether the applied configuration has active-active VIPs. */
  get wanted(): boolean {
    return vipsOf(this.#document).length > 0
  }

  /** The address families in which this node has a default route; undefined if that is not known. */
  get defaultRoutes(): readonly (4 | 6)[] | undefined {
    return this.wanted ? this.#defaultRoutes.families : undefined
  }

  /** Withdraws the VIPs that `next` no longer has as active-active, before the control process reuses the addresses. */
  async release(next: EffectiveDocument): Promise<void> {
    if (this.#document === undefined) return
    const kept = new Set(vipsOf(next).map(({ name, address }) => `${name} ${address}`))
    const document = {
      ...this.#document,
      vips: this.#document.vips.filter(({ name, address }) => kept.has(`${name} ${address}`)),
    }
    if (vipsOf(document).length === vipsOf(this.#document).length) return
    this.#document = document
    this.#announced = this.#announced.filter((name) => document.vips.some((vip) => vip.name === name))
    await this.#configureBird()
    this.#keepAddresses()
  }

  /** Applies a configuration. The control process must first release any address that becomes active-active. */
  async configure(document: EffectiveDocument, fitness: Fitness): Promise<void> {
    this.#document = document
    this.#keepAddresses()
    await this.judge(fitness, true)
  }

  /** Advertises exactly the VIPs that this node can serve. Call it whenever that may have changed, and every second. */
  async judge(fitness: Fitness, always = false): Promise<void> {
    if (this.#document === undefined || this.#stopping) return
    this.#keepAddresses()
    if (this.wanted) this.#defaultRoutes.update()
    const peersBefore = JSON.stringify(this.#peers)
    this.#peers = peersOf(fitness.others)
    await waitAtMost(strayWaitMs, this.#updateStrayRing())
    if (this.#stopping) return
    const leaving = this.#settings()?.drain === true
    const before = this.#drainingSinceMs
    this.#drainingSinceMs = leaving ? (before ?? performance.now()) : undefined
    const drained = leaving && performance.now() - this.#drainingSinceMs! >= leavingMs
    const failing = { ...fitness, listeners: fitness.listeners.filter(({ error }) => error !== '') }
    this.#withheld = new Map(
      vipsOf(this.#document).flatMap((vip) => {
        const why = drained
          ? 'drained'
          : fitness.unfit ||
            this.#addressErrors.get(vip.address) ||
            closedHere(this.#document!, vip.name, noWorse(this.#options.nodeId, vip.name, failing)) ||
            outrankedHere(this.#options.nodeId, vip.name, fitness)
        return why === '' ? [] : [[vip.name, why]]
      }),
    )
    const announced = vipsOf(this.#document)
      .map(({ name }) => name)
      .filter((name) => !this.#withheld.has(name))
    if (
      !always &&
      peersBefore === JSON.stringify(this.#peers) &&
      announced.join() === this.#announced.join() &&
      (before === undefined) === !leaving
    )
      return
    for (const [name, why] of this.#withheld)
      if (this.#announced.includes(name))
        this.#options.log('warn', `VIP ${name} is withdrawn from the routers: ${textOf(why)}`)
    this.#announced = announced
    await this.#configureBird()
  }

  /** Signals a graceful shutdown to the routers, waits briefly, and withdraws all routes. Connections stay open. */
  async withdraw(): Promise<void> {
    this.#stopping = true
    if (this.#announced.length === 0) return
    await this.#configureBird(true)
    await sleep(leavingMs / 2)
    this.#announced = []
    await this.#configureBird()
  }

  /** Kills BIRD when this process is about to exit, so that routers fail over at once. */
  abandon(): void {
    this.#stopping = true
    this.#bird.abandon()
  }

  async stop(): Promise<void> {
    this.#stopping = true
    await this.#bird.stop()
    await this.#stray.stop()
    this.#addresses.stop()
  }

  /** This node's part of the status report. `bgp` is undefined if the configuration has no BGP. */
  report(): {
    readonly vips: readonly VipReport[]
    readonly bgp: BgpReport | undefined
    readonly problems: readonly Reason[]
  } {
    const status = this.#bird.status()
    const { state, routers } = status
    const error = messageAt(status, 'error')
    const announced = new Set(this.#announced)
    // A new map, so that removed VIPs are forgotten.
    const before = this.#states
    this.#states = new Map()
    const vips = vipsOf(this.#document).map((vip): VipReport => {
      const wrong = this.#addressErrors.get(vip.address) ?? ''
      const now = wrong !== '' ? 'failed' : announced.has(vip.name) ? announcedState(vip.address, status) : 'released'
      const known = before.get(vip.name)
      const since = known?.state === now ? known : { state: now, sinceEpochMs: Date.now() }
      this.#states.set(vip.name, since)
      const why = this.#withheld.get(vip.name) ?? ''
      return {
        name: vip.name,
        address: vip.address,
        state: now,
        sinceEpochMs: since.sinceEpochMs,
        leaseRemainingMs: 0,
        ...coded('error', wrong || (why === 'drained' ? '' : why)),
      }
    })
    const down = routers.filter((router) => router.state !== 'established')
    const problems = [
      error,
      this.#strayError,
      ...this.#problems,
      ...down.map((router) => nodeMessages.bgpSessionDown({ name: router.name, reason: router.error || router.state })),
    ]
    const { defaultRoutes } = this
    const bgp =
      this.#document?.bgp === undefined
        ? undefined
        : {
            state,
            ...coded('error', error),
            draining: this.#drainingSinceMs !== undefined,
            takesStrayAt:
              vips.length > 0 && this.#addressErrors.size === 0
                ? ownAddresses(this.#options.address, this.#document)
                : [],
            announced: this.#announced,
            ...(defaultRoutes && { defaultRoutes }),
            routers: routers.map(({ families: _families, ...router }) => router),
          }
    return { vips, bgp, problems: problems.filter((text) => text !== '') }
  }

  #settings(): NonNullable<NonNullable<ConfigurationDocument['bgp']>['nodes']>[number] | undefined {
    return this.#document?.bgp?.nodes?.find(({ name }) => name === this.#options.nodeId)
  }

  #keepAddresses(): void {
    const wanted = vipsOf(this.#document).map(({ address }) => address)
    this.#addressErrors = this.#addresses.keep(wanted, performance.now())
  }

  /** Updates the next node to which packets of other nodes' TCP connections are forwarded (`stray-packets.ts`). */
  async #updateStrayRing(): Promise<void> {
    const ring = (family: 4 | 6): { readonly nodes: number; readonly next: NextNode | undefined } => {
      const peers = this.#peers.filter(
        (peer) => peer.address.includes(':') === (family === 6) && !this.#lost.has(peer.address),
      )
      return { nodes: peers.length + 1, next: nextInRing(this.#options.nodeId, peers) }
    }
    const [four, six] = [ring(4), ring(6)]
    const error = await this.#stray.apply({
      addresses: vipsOf(this.#document).map(({ address }) => address),
      nodes: Math.max(four.nodes, six.nodes),
      next: { 4: four.next, 6: six.next },
    })
    if (error !== '' && textOf(error) !== textOf(this.#strayError)) this.#options.log('error', textOf(error))
    this.#strayError = error
  }

  async #configureBird(leaving = this.#drainingSinceMs !== undefined): Promise<void> {
    const { plan, problems } = birdPlan(this.#document, this.#options, this.#announced, leaving, this.#peers)
    this.#problems = problems
    await this.#bird.configure(plan)
    await this.#bird.poll()
    this.#options.changed()
  }
}

function vipsOf(document: EffectiveDocument | undefined): readonly Vip[] {
  return document?.vips.filter(({ mode }) => mode === 'active-active') ?? []
}

/** The state of a VIP that BIRD is told to announce. It is held only while a router gets routes of its address family. */
export function announcedState(address: string, { state, error, routers }: BirdStatus): VipState {
  if (routers.some(({ families }) => families.includes(address.includes(':') ? 6 : 4))) return 'held'
  return error !== '' || state === 'off' ? 'failed' : 'acquiring'
}

interface Peer extends NextNode {
  readonly id: string
}

/** Lists the nodes that can be forwarded to: those on an attached network, as a router might send a packet back. */
function peersOf(others: readonly NodeReport[]): Peer[] {
  return others.flatMap(({ id, bgp }) =>
    (bgp?.takesStrayAt ?? []).flatMap((address) => {
      const found = interfaceFor(address, polledInterfaces())
      return found === undefined ? [] : [{ id, address, interface: found.interface }]
    }),
  )
}

/** One address per family, from the interface that has this node's cluster address. */
function ownAddresses(address: string, document: EffectiveDocument | undefined): string[] {
  const vips = new Set(document?.vips.map((vip) => vip.address))
  const all = Object.values(polledInterfaces()).find((list) => list?.some((one) => one.address === address)) ?? []
  const of = (family: string): string | undefined =>
    all.find(
      (one) => one.family === family && !one.internal && !one.address.startsWith('fe80') && !vips.has(one.address),
    )?.address
  const four = ipaddr.IPv4.isValid(address) ? address : of('IPv4')
  const six = ipaddr.IPv6.isValid(address) ? address : of('IPv6')
  return [four, six].filter((one) => one !== undefined)
}

/** A reason to withdraw the VIP if one of its listeners has failed here, but another node serves all of them. */
export function closedHere(
  document: EffectiveDocument,
  vip: string,
  { listeners, others }: Pick<Fitness, 'listeners' | 'others'>,
): Reason {
  if (listeners.length === 0) return ''
  const names = new Set(
    vipListeners(document)
      .of(vip)
      .map(({ name }) => name),
  )
  const closed = (all: readonly ListenerCounters[]): ListenerCounters | undefined =>
    all.find(
      ({ name, error, failedAddresses }) =>
        names.has(name) && error !== '' && affectsAddress(failedAddresses, addressesOf({ vip }, document)[0]!),
    )
  const own = closed(listeners)
  if (own === undefined) return ''
  const better = others.find(
    (report) =>
      report.vips.some(({ name, state }) => name === vip && state === 'held') && closed(report.listeners) === undefined,
  )
  return better === undefined ? '' : nodeMessages.listenerClosedHere({ name: own.name, node: better.id })
}

function withdrawalsOf(vip: string, withdrawals: Fitness['withdrawals']): readonly Withdrawal[] {
  return withdrawals[activeActiveScope + vip] ?? withdrawals[activeActiveScope] ?? []
}

/** Leaves out the nodes that serve the VIP worse than this one, so that a closed port sends no clients to them. */
export function noWorse(self: string, vip: string, fitness: Fitness): Fitness {
  const worse = withdrawalsOf(vip, fitness.withdrawals).filter(({ better }) => better.includes(self))
  return { ...fitness, others: fitness.others.filter((report) => !worse.some(({ id }) => id === report.id)) }
}

/** A reason to withdraw the VIP if a node that announces it serves it better. */
export function outrankedHere(
  self: string,
  vip: string,
  { withdrawals, others }: Pick<Fitness, 'withdrawals' | 'others'>,
): Reason {
  const own = withdrawalsOf(vip, withdrawals).find(({ id }) => id === self)
  if (own === undefined) return ''
  const announces = ({ vips }: NodeReport): boolean => vips.some(({ name, state }) => name === vip && state === 'held')
  return others.some((report) => own.better.includes(report.id) && announces(report)) ? own.reason : ''
}

/** Names in the `bgp` section that match no node. They have no effect, but are valid: nodes join and leave. */
export function strangersIn(
  { bgp }: ConfigurationDocument,
  members: readonly { readonly id: string; readonly role: string }[],
): string[] {
  const named = [
    ...(bgp?.nodes ?? []).map(({ name }) => name),
    ...(bgp?.neighbors ?? []).flatMap(({ nodes = [] }) => nodes),
  ]
  return [...new Set(named)].filter((name) => !members.some(({ id, role }) => id === name && role === 'node'))
}

/** Computes the BGP daemon's settings for one node. `plan` is undefined if the node needs no BGP. */
export function birdPlan(
  document: EffectiveDocument | undefined,
  node: Pick<ActiveActiveOptions, 'nodeId' | 'address' | 'sealer'>,
  announced: readonly string[],
  leaving: boolean,
  peers: BirdPlan['peers'] = [],
): { readonly plan: BirdPlan | undefined; readonly problems: readonly Reason[] } {
  const bgp = document?.bgp
  if (bgp === undefined) return { plan: undefined, problems: [] }
  const problems: Reason[] = []
  const own = bgp.nodes?.find(({ name }) => name === node.nodeId)
  const neighbors = bgp.neighbors
    .filter(({ nodes }) => nodes === undefined || nodes.includes(node.nodeId))
    .flatMap((neighbor) => {
      const password = neighbor.password === undefined ? undefined : openPassword(neighbor.password, node.sealer)
      if (neighbor.password !== undefined && password === undefined) {
        // Omit this router: without the password its BGP session cannot come up, and retries would fill the logs.
        problems.push(nodeMessages.bgpPasswordUnreadable({ name: neighbor.name }))
        return []
      }
      return [
        {
          name: neighbor.name,
          address: neighbor.address,
          interface: neighbor.interface,
          remoteAs: neighbor.remoteAs,
          password,
        },
      ]
    })
  if (neighbors.length === 0) {
    if (problems.length === 0 && vipsOf(document).length > 0) problems.push(nodeMessages.noBgpRouter())
    return { plan: undefined, problems }
  }
  const plan: BirdPlan = {
    routerId: own?.routerId ?? routerIdOf(node.nodeId, node.address),
    localAs: own?.localAs ?? bgp.localAs,
    holdTimeS: durationMs(bgp.holdTime) / 1000,
    bfd: bgp.bfd && { intervalMs: durationMs(bgp.bfd.interval), multiplier: bgp.bfd.multiplier },
    med: own?.med,
    prepend: own?.prepend ?? 0,
    leaving,
    neighbors,
    addresses: document!.vips.filter(({ name }) => announced.includes(name)).map(({ address }) => address),
    peers: peers.map(({ address, interface: device }) => ({ address, interface: device })),
  }
  return { plan, problems }
}

/** The node's IPv4 address, or else a hash (FNV-1a) of its name in the reserved range 240.0.0.0/4. */
function routerIdOf(nodeId: string, address: string): string {
  if (ipaddr.IPv4.isValidFourPartDecimal(address)) return address
  let hash = 0x811c9dc5
  for (const byte of Buffer.from(nodeId)) hash = Math.imul(hash ^ byte, 0x01000193) >>> 0
  const number = (0xf0000000 | (hash & 0x0ffffffe) | 1) >>> 0
  return [24, 16, 8, 0].map((shift) => (number >>> shift) & 255).join('.')
}
