/** Translates the configuration into the VIPs and failover settings that the heart works with. */
import ipaddr from 'ipaddr.js'
import { isNetworkLocked } from '../../libc/network-lock.ts'
import type { VipSpec } from '../../vip/kernel/types.ts'
import type { EffectiveDocument } from '../config/schema/document.ts'
import { durationMs } from '../config/values/duration.ts'
import { quicPortsOf } from '../services/quic-steering/ports.ts'
import { drainTimeoutMs, pauseToleranceMs } from '../observe/takeover/draining.ts'
import { defaultGroup } from '../cluster/failover/placement.ts'
import { VipHomes } from '../cluster/failover/vip-interfaces.ts'
import type { ToHeart } from '../base/ipc/link.ts'
import type { ProbedVip } from '../base/ipc/measurements.ts'
import type { NodeReport } from '../observe/report.ts'
import type { ClusterState } from '../state/machine/state.ts'
import { isLoopback } from '../config/values/address.ts'

/** The test harness asks for a long lease here, because tests apply the examples' documents unchanged. */
const defaultTiming = process.env.HAECHI_TEST_LONG_LEASE === '1' ? 'wan' : 'balanced'

export class FailoverSettings {
  readonly #send: (message: ToHeart) => void
  readonly #nodeId: string
  readonly #homes = new VipHomes()
  /** The addresses that `sendHolders` sent last. */
  #heldElsewhere: string | undefined

  constructor(send: (message: ToHeart) => void, nodeId: string) {
    this.#nodeId = nodeId
    this.#send = send
  }

  /** Absent settings are sent as their defaults, so that the heart drops earlier values. */
  send(document: EffectiveDocument): void {
    const { failover } = document
    const { preferredNode = '', preempt = false, preemptDelay = '0ms' } = failover ?? {}
    this.#send(groupsOf(document))
    this.#send({ type: 'forwarding-probes', wanted: failover?.forwardingProbes !== false })
    this.#send({ type: 'track', addresses: (failover?.track ?? []).map((one) => ipaddr.process(one).toString()) })
    this.#homes.resolve([...document.vips.filter(({ mode }) => mode !== 'active-active'), ...this.#routers(document)])
    // The heart must expect the holders' reports before it probes for a VIP.
    if (this.#heldElsewhere === undefined) this.sendHolders([])
    this.#sendVips(document)
    this.#send({ type: 'prefer', preferred: preferredNode, preempt, preemptDelayMs: durationMs(preemptDelay) })
    this.#send({ type: 'timing', profile: failover?.timing ?? defaultTiming })
    this.#send({ type: 'drain-timeout', timeoutMs: drainTimeoutMs(failover) })
    this.#send({ type: 'pause-tolerance', toleranceMs: pauseToleranceMs(failover) })
    this.#send({ type: 'quic-ports', ports: quicPortsOf(document) })
    this.#send({ type: 'pair', wanted: failover?.pair !== undefined, gateway: failover?.gateway ?? '' })
  }

  /** A node that has no revision yet does not know the setting. */
  sendDynamicQuorum({ document, revision }: ClusterState): void {
    if (revision > 0) this.#send({ type: 'dynamic-quorum', wanted: document.failover?.dynamicQuorum ?? true })
  }

  /** Tells the heart which claims are the cluster's, and not those of keepalived on a node. `others`: their reports. */
  sendHolders(others: readonly Pick<NodeReport, 'vips'>[]): void {
    const reported = others.flatMap((report) => report.vips)
    const addresses = reported.flatMap(({ state, address }) => (state === 'held' ? address : []))
    if (addresses.join() === this.#heldElsewhere) return
    this.#heldElsewhere = addresses.join()
    this.#send({ type: 'held-elsewhere', addresses })
  }

  /** Sends the VIPs again when an interface has appeared or a subnet has moved to another one. */
  retryInterfaces(document: EffectiveDocument): void {
    if (!isNetworkLocked() && this.#homes.follow()) this.#sendVips(document)
  }

  #sendVips(document: EffectiveDocument): void {
    this.#send({ type: 'routed-vips', vips: this.#routedVips(document) })
    this.#send({ type: 'vips', vips: this.#vipSpecs(document) })
  }

  #routers({ bgp }: EffectiveDocument): Omit<ProbedVip, 'name'>[] {
    return (bgp?.neighbors ?? [])
      .filter(({ nodes }) => nodes?.includes(this.#nodeId) ?? true)
      .map(({ address = '', interface: device = '' }) => ({ address, interface: device }))
  }

  /** With routers on several interfaces, a fault of one is no reason to withdraw from all, so nothing is probed. */
  #routedVips(document: EffectiveDocument): ProbedVip[] {
    const [device = '', ...others] = new Set(this.#routers(document).map((router) => this.#homes.of(router)))
    if (device === '' || device === 'lo' || others.length > 0) return []
    const routed = document.vips.filter(({ mode }) => mode === 'active-active')
    return routed.map(({ name, address }) => ({ name, address, interface: device }))
  }

  #vipSpecs(document: EffectiveDocument): VipSpec[] {
    const timeout = document.failover?.conflictTimeout
    return document.vips
      .filter(({ mode }) => mode !== 'active-active')
      .map((vip) => {
        const ipv6 = vip.address.includes(':')
        return {
          name: vip.name,
          address: vip.address,
          prefixLength: vip.prefixLength ?? (ipv6 ? 128 : 32),
          interface: this.#homes.of(vip),
          announcer: isLoopback(vip.address) ? 'bind' : 'kernel',
          ...(vip.detectDuplicates === undefined ? {} : { detectDuplicates: vip.detectDuplicates }),
          ...(timeout === undefined ? {} : { conflictTimeoutMs: durationMs(timeout) }),
          ...(vip.virtualMac === undefined ? {} : { virtualMac: vip.virtualMac }),
        }
      })
  }
}

/** If no VIP names a group there are no groups, and the leader holds all VIPs. */
function groupsOf({ vips, failover }: EffectiveDocument): Extract<ToHeart, { type: 'groups' }> {
  const { groups: settings = [], spread = false } = failover ?? {}
  const byGroup = Map.groupBy(
    vips.filter(({ mode }) => mode === 'active-passive'),
    ({ group = defaultGroup }) => group,
  )
  if (byGroup.size === 0 || (byGroup.size === 1 && byGroup.has(defaultGroup)))
    return { type: 'groups', groups: [], spread: false }
  const groups = [...byGroup].map(([name, members]) => {
    const {
      preferredNode: preferred = '',
      preempt = false,
      preemptDelay = '0ms',
    } = settings.find((group) => group.name === name) ?? {}
    return { name, preferred, preempt, preemptDelayMs: durationMs(preemptDelay), vips: members.map((vip) => vip.name) }
  })
  return { type: 'groups', groups, spread }
}
