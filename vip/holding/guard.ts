/** Keeps the configured VIPs under the fence: installs and repairs its tables, and frees former VIP addresses. */
import { textOf } from '../../messages/message.ts'
import type { Reason } from '../../messages/reason.ts'
import type { Fence } from '../fence/fence.ts'
import { missingObject, Repairs } from '../fence/repairs.ts'
import type { Addresses, PresentAddress } from '../kernel/addresses.ts'
import type { FenceGap, VipLog, VipSpec, VipStatus } from '../kernel/types.ts'
import type { HeldAddresses } from './held-addresses.ts'
import type { Links } from './links.ts'

interface Options {
  readonly fence: Fence
  readonly addresses: Addresses
  readonly held: HeldAddresses
  readonly links: Links
  readonly log: VipLog
  readonly draining: () => readonly VipSpec[]
  /** Called after the tables were created again, without the draining connections. */
  readonly recreated: () => void
  /** Asks for another `configure` after a delay. */
  readonly retry: () => void
}

export class Guard {
  readonly repairs: Repairs
  readonly #options: Options
  #isInstalled = false
  #vips: ReadonlySet<string> = new Set()
  /** VIPs that another program has configured. They are left alone: the operator may reach the node through one. */
  #static: ReadonlySet<string> = new Set()
  /** VIPs that this host also got from DHCP or SLAAC. Remembered, because near expiry they look like Haechi's own. */
  #dynamic: ReadonlySet<string> = new Set()
  /** VIPs that other machines still have. keepalived may move one to this host, so the fence leaves them alone. */
  taken: ReadonlyMap<string, Reason> = new Map()
  /** VIPs that another program has on an interface now, even behind the fence. */
  local: ReadonlySet<string> = new Set()
  #hostAddresses: readonly PresentAddress[] = []

  constructor(options: Options) {
    this.#options = options
    this.repairs = new Repairs(options.log)
  }

  get status(): Pick<VipStatus, 'fenceRepairs' | 'fenceGaps'> {
    const { protection, abilities } = this.#options.fence
    const fenceGaps: FenceGap[] = protection === 'owner' ? [] : [protection === 'copy' ? 'persistence' : 'owner']
    if (abilities.egressError !== '') fenceGaps.push('egress')
    return { ...this.repairs.status, ...(this.#isInstalled && fenceGaps.length > 0 && { fenceGaps }) }
  }

  /** Guards these VIP addresses, and frees all others once they are off the interfaces. Returns an error, or empty. */
  configure(vips: Iterable<string>, taken: ReadonlyMap<string, Reason>): Reason {
    const { fence, addresses, held } = this.#options
    this.#vips = new Set(vips)
    this.#hostAddresses = addresses.foreign()
    this.taken = taken
    this.local = this.#vipsFrom('static')
    this.#static = this.#staticVips()
    this.#dynamic = this.#dynamicVips()
    const wanted = this.#guardable()
    const isSame = wanted.length === fence.guarded.size && wanted.every((address) => fence.guarded.has(address))
    if (this.#isInstalled && isSame) return ''
    const error = this.#isInstalled && fence.guard(wanted) === '' ? '' : this.#install()
    if (error === '') held.afterRemovals(() => this.#removeLeftovers())
    return error
  }

  /** Whether this host has the address from another program, DHCP or SLAAC. */
  isOccupied(address: string): boolean {
    return this.#static.has(address) || this.#dynamic.has(address)
  }

  /** Whether another program has added or removed its address, or DHCP or SLAAC has assigned or dropped a VIP's address. */
  hasOccupationChanged(): boolean {
    const before = this.#hostAddresses
    this.#hostAddresses = this.#options.addresses.foreign()
    const isExpiring = this.#dynamic.size > 0 && !this.#dynamic.isSubsetOf(this.#vipsFrom('dynamic'))
    if (before === this.#hostAddresses && !isExpiring) return false
    this.local = this.#vipsFrom('static')
    return (
      this.#staticVips().symmetricDifference(this.#static).size > 0 ||
      this.#dynamicVips().symmetricDifference(this.#dynamic).size > 0
    )
  }

  /** Rebuilds the nftables tables if another program changed them. True means the lease must be written again. */
  verify(): boolean {
    const { fence, recreated } = this.#options
    const change = this.#isInstalled ? fence.foreignChange() : undefined
    if (change === undefined) return false
    if (fence.rebuild() === '') {
      this.repairs.record(change, '')
      recreated()
    } else this.reinstall(change)
    return true
  }

  /** Reinstalls the nftables tables after they were lost, with all VIPs blocked. Returns false if that fails. */
  reinstall(change = this.#options.fence.foreignChange()): boolean {
    const error = this.#install()
    this.repairs.record(change ?? missingObject, textOf(error))
    if (error !== '') this.#options.retry()
    return error === ''
  }

  /** Deletes the tables, but only if the kernel confirms that no guarded address is left on an interface. */
  uninstall(): void {
    const { fence, addresses, log } = this.#options
    const left = addresses.present().find(({ address }) => fence.guarded.has(address))
    if (left !== undefined) return log('warn', `${left.address} is still on an interface: it stays guarded`)
    const code = this.#isInstalled ? fence.remove() : ''
    if (code !== '') log('warn', `the fence's tables could not be removed: ${code}`)
  }

  #install(): Reason {
    const { fence, links, log, recreated } = this.#options
    const error = fence.install(this.#guardable())
    this.#isInstalled = error === ''
    if (error !== '') return error
    links.reattach()
    recreated()
    const { owned, restartInPlace, egressError } = fence.abilities
    log('info', 'fence set up', {
      ownTable: owned,
      protection: fence.protection,
      renewInPlace: restartInPlace,
      egressError,
    })
    return ''
  }

  /** The guarded addresses that are on an interface although this process neither holds nor drains them. */
  #leftovers(): PresentAddress[] {
    const { fence, addresses, held, draining } = this.#options
    const own = new Set([...held.specs, ...draining()].map(({ address }) => address))
    const suspects = [...fence.guarded].filter((address) => !own.has(address) && !this.#dynamic.has(address))
    return addresses.find(suspects).filter(({ origin }) => origin === 'haechi')
  }

  #removeLeftovers(): void {
    const { held, log } = this.#options
    const leftovers = this.#leftovers()
    if (leftovers.length === 0) return this.#unguard([])
    const subject = leftovers.length === 1 ? `${leftovers[0]!.address} is` : `${leftovers.length} VIP addresses are`
    log('warn', `${subject} still on an interface, from an earlier process: removed`)
    held.remove(leftovers)
    held.afterRemovals(() => this.#unguard(this.#leftovers()))
  }

  /** Frees the former VIP addresses, unless some could not be removed: those would be served without a lease. */
  #unguard(leftovers: readonly PresentAddress[]): void {
    const { fence, log, retry } = this.#options
    if (leftovers.length > 0) return retry()
    const error = fence.unguard(
      [...fence.guarded].filter(
        (address) => !this.#vips.has(address) || this.#dynamic.has(address) || this.taken.has(address),
      ),
    )
    if (error === '') return
    log('error', `former VIP addresses stay blocked: ${textOf(error)}`)
    retry()
  }

  #guardable(): string[] {
    return [...this.#vips].filter((address) => !this.isOccupied(address) && !this.taken.has(address))
  }

  #staticVips(): Set<string> {
    const { guarded } = this.#options.fence
    return new Set([...this.local].filter((address) => !guarded.has(address) || this.taken.has(address)))
  }

  #vipsFrom(wanted: PresentAddress['origin']): Set<string> {
    const found = this.#hostAddresses.filter(({ address, origin }) => origin === wanted && this.#vips.has(address))
    return new Set(found.map(({ address }) => address))
  }

  #dynamicVips(): Set<string> {
    const dynamic = this.#vipsFrom('dynamic')
    const expiring = [...this.#dynamic].filter((address) => this.#vips.has(address) && !dynamic.has(address))
    for (const { address } of this.#options.addresses.find(expiring)) dynamic.add(address)
    return dynamic
  }
}
