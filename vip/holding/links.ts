/** Tracks the interfaces of the VIPs, and keeps their egress chains and virtual MAC addresses in the kernel. */
import { readFileSync } from 'node:fs'
import { nodeMessages } from '../../messages/en/node.ts'
import { textOf } from '../../messages/message.ts'
import type { Reason } from '../../messages/reason.ts'
import type { Fence } from '../fence/fence.ts'
import { virtualMac } from '../fence/virtual-mac.ts'
import type { Addresses, Link } from '../kernel/addresses.ts'
import type { VipLog, VipSpec } from '../kernel/types.ts'

/** The most interfaces that one periodic check queries. Others wait for their turn or for a notification. */
const maxPolled = 16

/** Unlike a netlink query, it does not wait for the network lock. Undefined if the interface is gone. */
function carrierChangesOf(device: string): number | undefined {
  try {
    return Number(readFileSync(`/sys/class/net/${device}/carrier_changes`, 'latin1'))
  } catch {
    return undefined
  }
}

export class Links {
  readonly #addresses: Addresses
  readonly #fence: Fence
  readonly #log: VipLog
  #devices: readonly string[] = []
  #nextPolled = 0
  readonly #links = new Map<string, Link | undefined>()
  readonly #errors = new Map<string, string>()
  readonly #reconnected: string[] = []
  #withVirtualMac: readonly VipSpec[] = []
  /** A key for the virtual MAC addresses last sent to the kernel, to detect changes. */
  #virtualMacsKey = ''
  /** The virtual MAC addresses in the interfaces' receive filters. */
  #accepted = new Map<string, { readonly index: number; readonly mac: Buffer }>()
  virtualMacError: Reason = ''

  constructor(addresses: Addresses, fence: Fence, log: VipLog) {
    this.#addresses = addresses
    this.#fence = fence
    this.#log = log
  }

  /** Takes effect with the next `check('all')`. */
  configure(specs: readonly VipSpec[]): void {
    this.#devices = [...new Set(specs.map((spec) => spec.interface))].filter((device) => device !== '')
    this.#withVirtualMac = specs.filter((spec) => spec.virtualMac !== undefined)
  }

  get(device: string): Link | undefined {
    return this.#links.get(device)
  }

  /** This host's MAC addresses, those of VIP interfaces first. Linux replies to ARP for a VIP on every interface. */
  hostMacs(): Buffer[] {
    const others = this.#addresses.links().filter(({ announces }) => announces)
    return [...this.#links.values(), ...others].flatMap((link) => (link?.mac.length === 6 ? [link.mac] : []))
  }

  virtualMacs(): Buffer[] {
    return [...this.#accepted.values()].map(({ mac }) => mac)
  }

  /** Queries the interfaces, and returns those whose state has changed. An empty error means that it is usable. */
  check(which: 'all' | 'some'): { readonly interface: string; readonly error: Reason }[] {
    const egressBefore = this.#fence.abilities.egressError
    if (this.#nextPolled >= this.#devices.length) this.#nextPolled = 0
    const devices =
      which === 'all' ? this.#devices : this.#devices.slice(this.#nextPolled, (this.#nextPolled += maxPolled))
    const changes = devices.flatMap((device) => {
      const error = this.#query(device)
      if (this.#errors.get(device) === textOf(error)) return []
      this.#errors.set(device, textOf(error))
      return [{ interface: device, error }]
    })
    if (which === 'all' || changes.length > 0) this.#updateVirtualMacs()
    const { egressError } = this.#fence.abilities
    if (egressError !== egressBefore)
      this.#log('info', `announcements are guarded by the lease check alone: ${egressError}`)
    return changes
  }

  /** Whether the carrier of one of these VIPs' interfaces has come or gone since the last check. */
  hasCarrierChanged(specs: readonly VipSpec[]): boolean {
    const devices = [...new Set(specs.map((spec) => spec.interface))]
    return devices.some((device) => carrierChangesOf(device) !== this.#links.get(device)?.carrierChanges)
  }

  /** The interfaces that seemed to stay up, but have a new MAC address or lost their carrier between two checks. */
  takeReconnected(): string[] {
    return this.#reconnected.splice(0)
  }

  /** Restores the interfaces' chains after the fence's tables were installed. */
  reattach(): void {
    for (const [device, link] of this.#links) if (link !== undefined) this.#fence.attach(device, link.index)
    this.#virtualMacsKey = ''
    this.#updateVirtualMacs()
  }

  dispose(): void {
    for (const { index, mac } of this.#accepted.values()) this.#addresses.accept(index, mac, false)
  }

  #query(device: string): Reason {
    const link = this.#addresses.link(device)
    const before = this.#links.get(device)
    this.#links.set(device, link)
    const seemsSteady = before?.running === true && link?.running === true
    if (seemsSteady && (before.carrierChanges !== link.carrierChanges || !before.mac.equals(link.mac)))
      this.#reconnected.push(device)
    if (link === undefined) return nodeMessages.noInterface({ device })
    this.#fence.attach(device, link.index)
    return link.running ? '' : nodeMessages.interfaceDown({ device })
  }

  /** Updates the virtual MAC addresses in the kernel, if they or their interfaces have changed. */
  #updateVirtualMacs(): void {
    const macs = new Map<string, Buffer>()
    const devices = new Map<number, string>()
    const accepted = new Map<string, { readonly index: number; readonly mac: Buffer }>()
    for (const { address, interface: device, virtualMac: id } of this.#withVirtualMac) {
      const index = this.#links.get(device)?.index
      if (id === undefined || index === undefined) continue
      const mac = virtualMac(address, id)
      macs.set(address, mac)
      devices.set(index, device)
      accepted.set(`${index} ${id} ${address}`, { index, mac })
    }
    const wanted = [...accepted.keys()].join()
    if (wanted === this.#virtualMacsKey) return
    this.#virtualMacsKey = wanted
    this.virtualMacError = this.#fence.setVirtualMacs(macs, devices)
    for (const [key, { index, mac }] of this.#accepted)
      if (!accepted.has(key)) this.#addresses.accept(index, mac, false)
    for (const { index, mac } of accepted.values()) this.virtualMacError ||= this.#addresses.accept(index, mac, true)
    this.#accepted = accepted
    if (this.virtualMacError !== '') this.#log('error', textOf(this.virtualMacError))
  }
}
