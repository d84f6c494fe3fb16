/**
 * The kernel-enforced lease. Traffic for a guarded address is dropped unless the lease covers it. The lease is a set
 * element that the kernel removes at its timeout. Each change is one nf_tables transaction, committed synchronously.
 *
 * If `open` succeeds, the kernel closes the fence no later than `untilMs`. The kernel counts a timeout from the commit,
 * which can be late if the process was paused or another program held the nf_tables lock. So each attempt asks for the
 * remaining lease minus a margin, and counts only if it finished within that margin.
 */
import { about } from '../../messages/en/common.ts'
import { nodeMessages } from '../../messages/en/node.ts'
import type { Reason } from '../../messages/reason.ts'
import {
  acknowledged,
  interfaceIndex,
  Netlink,
  NETLINK_NETFILTER,
  netlinkMessage,
  NLM_F_DUMP,
  NLM_F_REQUEST,
  refusalIn,
  SyscallError,
} from '../kernel/syscalls.ts'
import {
  addElements,
  batch,
  deleteTable,
  type Family,
  forOwnedCopy,
  getElements,
  getTable,
  getTables,
  newSet,
  newTable,
  type NftMessage,
  parseElements,
  parseTableName,
  typeOf,
} from './nftables.ts'
import type { LeaseMap } from './lease-map.ts'
import { TableMonitor, type ForeignChange } from './monitor.ts'
import { macChains, macsOf } from './virtual-mac.ts'
import {
  addressOf,
  allFamilies,
  closeAll,
  defaultTable,
  egressChain,
  changeAddresses,
  keyOf,
  lease,
  blockSyns,
  tables,
  leaseSet,
} from './ruleset.ts'

/** Time limits for successive attempts to write a lease. Each is subtracted from the lease, to cover a late commit. */
const marginsMs = [1, 5, 20]
/** The limits are doubled when every change is also written to a second copy of the nftables tables. */
const marginsWithCopyMs = marginsMs.map((ms) => 2 * ms)
/** The shortest lease that is written. The slowest kernel clock (10 ms per tick) would round a shorter one up. */
const shortestMs = 10
/** nftables may end a lease one kernel tick early. The eBPF lease map subtracts a tick so that it never ends later. */
const tickMs = 10
/** The time that `rebuild` allows for its commit. It is subtracted from the lease, which must never end late. */
const rebuildMarginMs = 20
/** A dummy timeout. `prepare` searches an encoded batch for it, to find where each renewal writes the real one. */
const placeholder = 0x1d7e_a5ed_b175

const noSubsystem = 0
/** Error codes of a kernel that lacks nf_tables or one of its families. */
const missing: ReadonlySet<string> = new Set(['EOPNOTSUPP', 'EPROTONOSUPPORT', 'EAFNOSUPPORT', 'ENOTSUP'])

/**
 * How the tables are protected from other programs, best first. `owner`: they belong to this process and outlive it
 * (Linux ≥ 6.9). `copy`: anybody can change them, but every rule and element is also in a copy that belongs to this
 * process and ends with it (Linux ≥ 5.12). `none`: they are only repaired.
 */
const protections = ['owner', 'copy', 'none'] as const
export type Protection = (typeof protections)[number]

interface Prepared {
  readonly bytes: Buffer
  readonly last: number
  /** Offsets of the timeouts in `bytes`. */
  readonly timeouts: readonly number[]
}

type Socket = Pick<Netlink, 'send' | 'receive' | 'receiveUntil' | 'close'>

export interface FenceOptions {
  readonly table?: string
  /** Returns the current time in milliseconds, on the clock that lease deadlines refer to. */
  readonly clock: () => number
  /** The copy of the leases for eBPF programs. It is opened after the nftables fence, and closed before it. */
  readonly leaseMap?: LeaseMap | undefined
  /** For tests: avoids persistent owned tables (Linux 6.9) and in-place renewal (Linux 6.12). */
  readonly asOnOldKernels?: boolean
  /** For tests, with `asOnOldKernels`: also avoids the owned copy (Linux 5.12). */
  readonly asWithoutOwners?: boolean
  /** For tests: addresses a nonexistent subsystem, so that the kernel responds as if it had no nftables. */
  readonly asWithoutNftables?: boolean
  /** For tests: takes the place of the kernel. The tables are then not monitored. */
  readonly socket?: Socket
}

export class Fence {
  readonly #netlink: Socket
  readonly #table: string
  readonly #clock: () => number
  readonly #leaseMap: LeaseMap | undefined
  readonly #asOnOldKernels: boolean
  readonly #asWithoutNftables: boolean
  readonly #protections: readonly Protection[]
  readonly #copy: string
  #protection: Protection = 'none'
  #monitor: TableMonitor | undefined
  #macs: ReadonlyMap<string, Buffer> = new Map()
  #families: readonly Family[] = []
  #sequence = 1
  readonly #guarded = new Set<string>()
  /** Egress chains by index of their device. */
  readonly #devices = new Map<number, string>()
  /** Devices with chains for virtual MAC addresses, by index. */
  readonly #virtualMacDevices = new Set<number>()
  #restartInPlace = false
  #egressError = ''

  /** The addresses in the sets `lease4` and `lease6`. They stay there when the lease ends, without any effect. */
  #covered: readonly string[] = []
  #untilMs = 0
  /** The earliest time at which nftables may end the lease. */
  #earliestEndMs = 0
  /** Whether the kernel is known to have the lease that ends at `#untilMs`. */
  #isWritten = false
  /** Whether the last `open` succeeded and no `close` was attempted since. Only then may `rebuild` keep the lease. */
  #isGranted = false
  /** Prepared renewals. `#refill` flushes and refills the set; `#restart` renews in place. */
  #refill: Prepared | undefined
  #restart: Prepared | undefined

  /** @throws SyscallError if the netfilter socket cannot be opened */
  constructor(options: FenceOptions) {
    this.#netlink = options.socket ?? new Netlink(NETLINK_NETFILTER)
    this.#table = options.table ?? defaultTable
    this.#clock = options.clock
    this.#leaseMap = options.leaseMap
    this.#asOnOldKernels = options.asOnOldKernels ?? false
    this.#asWithoutNftables = options.asWithoutNftables ?? false
    this.#protections = protections.slice(this.#asOnOldKernels ? (options.asWithoutOwners === true ? 2 : 1) : 0)
    this.#copy = `${this.#table}-owned`
  }

  get guarded(): ReadonlySet<string> {
    return this.#guarded
  }
  /** When the kernel starts, or started, to block the VIPs because the lease ends. 0: this process has blocked them. */
  get untilMs(): number {
    return this.#untilMs
  }
  /** What this kernel supports, for logs and status. `egressError` is empty if outgoing announcements are filtered. */
  get abilities(): { readonly owned: boolean; readonly restartInPlace: boolean; readonly egressError: string } {
    return { owned: this.#protection === 'owner', restartInPlace: this.#restartInPlace, egressError: this.#egressError }
  }
  get protection(): Protection {
    return this.#protection
  }

  /**
   * Creates the nftables tables, with every guarded address blocked. One transaction replaces those of an earlier
   * process, so a guarded address is never open. Addresses that the earlier process guarded stay guarded, because they
   * may still be on an interface. Returns an error, or empty.
   */
  install(addresses: readonly string[] = []): Reason {
    this.#leaseMap?.close()
    // Only the first install inherits guarded addresses. Later, an unknown one was added by another program.
    const leftover = this.#families.length === 0 ? [...this.#list('guarded4'), ...this.#list('guarded6')] : []
    const guarded = [...new Set([...leftover, ...this.#guarded, ...addresses])]
    const remove = [this.#table, this.#copy].flatMap((table) =>
      allFamilies.filter((in_) => this.#request(getTable(in_, table)) === '').map((in_) => deleteTable(in_, table)),
    )
    // Start monitoring the tables before creating them, so that no later change by another program is missed.
    const unmonitored = this.#startMonitor()
    if (unmonitored !== '') return this.#explain({ code: unmonitored, atBegin: true })
    const withoutEgress = allFamilies.filter((in_) => in_ !== 'netdev')
    let error: Reason = ''
    const choices = [allFamilies, withoutEgress].flatMap((families) =>
      this.#protections.map((one) => [families, one] as const),
    )
    for (const [families, protection] of choices) {
      const create = this.#withCopy(tables(this.#table, families, guarded, protection === 'owner'), protection)
      const result = this.#send([...remove, ...create])
      if (result.code === '') {
        this.#families = families
        this.#protection = protection
        if (protection === 'owner') this.#stopMonitor()
        this.#egressError = families === allFamilies ? '' : 'this kernel has no nftables family netdev'
        this.#refill = this.#restart = undefined
        this.#covered = []
        this.#isWritten = false
        this.#untilMs = 0
        this.#devices.clear()
        this.#virtualMacDevices.clear()
        for (const address of guarded) this.#guarded.add(address)
        this.#restartInPlace = !this.#asOnOldKernels && this.#probeRestart()
        return ''
      }
      error = this.#explain(result)
      if (result.code === 'EPERM') break
    }
    return error
  }

  /** Returns how other programs changed the nftables tables since the last call. One system call when idle. */
  foreignChange(): ForeignChange | undefined {
    return this.#monitor?.poll()
  }

  /**
   * Recreates the nftables tables in one transaction that keeps the current lease, so that traffic is not interrupted.
   * The lease loses `rebuildMarginMs` to allow for a slow commit; `open` restores it. Returns the error code, or empty.
   */
  rebuild(): string {
    const table = this.#table
    for (const [index, device] of this.#devices) {
      if (interfaceIndex(device) === index) continue
      this.#devices.delete(index)
      this.#virtualMacDevices.delete(index)
    }
    // Deleting a missing table would fail the transaction. Its flags are unknown, so only a missing one is created.
    const absent = this.#families.filter((in_) => this.#request(getTable(in_, table)) !== '')
    const messages = [
      ...this.#families.map((in_) => deleteTable(in_, table)),
      ...tables(table, this.#families, [...this.#guarded], this.#protection === 'owner'),
      ...changeAddresses('newElements', 'lease', table, this.#families, this.#covered),
      ...(this.#virtualMacDevices.size === 0 ? [] : macsOf(table, this.#macs)),
      ...[...this.#devices].flatMap(([index, device]) => [
        ...egressChain(table, device, index),
        ...(this.#virtualMacDevices.has(index) ? macChains(table, device, index) : []),
      ]),
    ]
    const structure = [...absent.map((in_) => newTable(in_, table, false)), ...this.#withCopy(messages)]
    const beforeMs = this.#clock()
    const restMs = Math.floor(this.#untilMs - beforeMs) - rebuildMarginMs
    const leases = restMs < shortestMs || !this.#isGranted ? [] : lease(table, this.#families, restMs, false)
    const { code } = this.#send([...structure, ...this.#withCopy(leases)])
    this.#isWritten = false
    // The timeout counts from the commit, so a slow commit has extended the lease. `open` corrects or ends it.
    if (code === '' && leases.length > 0 && this.#clock() - beforeMs > rebuildMarginMs)
      this.open(this.#covered, this.#untilMs)
    return code
  }

  /** Whether the nftables tables exist. Tables left by an earlier process keep blocking its VIPs until replaced. */
  exists(): boolean {
    return this.#request(getTable('inet', this.#table)) === ''
  }

  /** Adds addresses to those whose traffic is dropped unless they have a lease. Returns an error, or empty. */
  guard(addresses: readonly string[]): Reason {
    const fresh = addresses.filter((address) => !this.#guarded.has(address))
    const result = this.#transact(changeAddresses('newElements', 'guarded', this.#table, this.#families, fresh))
    if (result.code !== '') return this.#explain(result)
    for (const address of fresh) this.#guarded.add(address)
    return ''
  }

  /** Stops filtering these addresses. Take them off every interface first, or they are served without a lease. */
  unguard(addresses: readonly string[]): Reason {
    const known = addresses.filter((address) => this.#guarded.has(address))
    const result = this.#transact(changeAddresses('deleteElements', 'guarded', this.#table, this.#families, known))
    if (result.code !== '') return this.#explain(result)
    for (const address of known) this.#guarded.delete(address)
    return ''
  }

  /** Blocks a device's announcements of VIPs without a lease. A failure only sets `abilities.egressError`. */
  attach(device: string, index: number): void {
    if (!this.#families.includes('netdev') || this.#devices.get(index) === device) return
    const result = this.#transact(egressChain(this.#table, device, index))
    if (result.code === '' || result.code === 'EEXIST') this.#devices.set(index, device)
    // The egress hook came with Linux 5.16 and can be left out of a kernel.
    else this.#egressError = `no egress hook on ${device} (${result.code})`
  }

  /** Sets the virtual MAC addresses (by VIP) on these devices (by index). Returns an error, or empty. */
  setVirtualMacs(macs: ReadonlyMap<string, Buffer>, devices: ReadonlyMap<number, string>): Reason {
    if (macs.size === 0 && this.#virtualMacDevices.size === 0) return ''
    const fresh = [...devices].filter(([index]) => !this.#virtualMacDevices.has(index))
    const needed = nodeMessages.noVirtualMacHooks()
    if (fresh.some(([index]) => !this.#devices.has(index))) return needed
    const { code } = this.#transact([
      ...macsOf(this.#table, macs),
      ...fresh.flatMap(([index, device]) => macChains(this.#table, device, index)),
    ])
    if (code !== '') return about(needed, code)
    this.#macs = macs
    for (const [index] of fresh) this.#virtualMacDevices.add(index)
    return ''
  }

  /**
   * Allows traffic for exactly these VIPs until `untilMs`, and blocks all others. Returns empty, or an error: `EXPIRED`
   * (too little of the lease is left), `SLOW` (all three attempts took too long), or the kernel's code (`ENOENT`: the
   * table is gone). After an error it tries to block every VIP. Takes constant time if it gets the same array again.
   */
  open(addresses: readonly string[], untilMs: number): string {
    const isSame = addresses === this.#covered
    if (isSame && this.#isWritten && untilMs === this.#untilMs && this.#clock() < untilMs) return ''
    // In this order, no address is ever covered by a lease that was not granted for it, however late a step commits.
    const code = isSame
      ? this.#renew(untilMs)
      : this.#uncoverOthers(addresses) || this.#renew(untilMs) || this.#cover(addresses)
    this.#isWritten = this.#isGranted = code === ''
    if (code === '') this.#leaseMap?.openShared(addresses, this.#earliestEndMs, this.#clock)
    else this.close()
    return code
  }

  /** While the fence is closed, writes the addresses that `open` will probably get, which shortens a takeover. */
  expect(addresses: readonly string[]): void {
    if (this.#untilMs === 0 && this.#uncoverOthers(addresses) === '') this.#cover(addresses)
  }

  #uncoverOthers(addresses: readonly string[]): string {
    const wanted = new Set(addresses)
    const { kept = [], others = [] } = Object.groupBy(this.#covered, (address) =>
      wanted.has(address) ? 'kept' : 'others',
    )
    const { code } = this.#transact(changeAddresses('deleteElements', 'lease', this.#table, this.#families, others))
    if (code === '') this.#covered = kept
    return code
  }

  #cover(addresses: readonly string[]): string {
    const covered = new Set(this.#covered)
    const fresh = addresses.filter((address) => !covered.has(address))
    const { code } = this.#transact(changeAddresses('newElements', 'lease', this.#table, this.#families, fresh))
    if (code === '') this.#covered = addresses
    return code
  }

  #renew(untilMs: number): string {
    const encode = (inPlace: boolean): Prepared =>
      prepare(this.#withCopy(lease(this.#table, this.#families, placeholder, inPlace)))
    const prepared =
      this.#restartInPlace && this.#isWritten ? (this.#restart ??= encode(true)) : (this.#refill ??= encode(false))
    for (const marginMs of this.#protection === 'copy' ? marginsWithCopyMs : marginsMs) {
      const before = this.#clock()
      const timeoutMs = Math.floor(untilMs - before) - marginMs
      if (timeoutMs < shortestMs) return 'EXPIRED'
      for (const at of prepared.timeouts) prepared.bytes.writeBigUInt64BE(BigInt(timeoutMs), at)
      // Record this before the commit: even after a failure, the fence must be assumed open until it is closed.
      this.#untilMs = Math.max(this.#untilMs, untilMs)
      const { code } = this.#commit(prepared.bytes, prepared.last)
      if (code !== '') return code
      if (this.#clock() - before > marginMs) continue
      this.#untilMs = untilMs
      this.#earliestEndMs = before + timeoutMs - tickMs
      return ''
    }
    return 'SLOW'
  }

  /** Drops TCP SYNs to these addresses for `timeoutMs`. Returns the error code, or empty. */
  blockSyns(addresses: readonly string[], timeoutMs: number): string {
    return this.#transact(blockSyns(this.#table, addresses, timeoutMs)).code
  }

  /** Applies a change to the nftables sets for connection draining. Returns the error code, or empty. */
  drain(change: (table: string) => readonly NftMessage[]): string {
    return this.#transact(change(this.#table)).code
  }

  /**
   * Changes this process's other nftables tables through the fence's socket, whose changes the monitor ignores. Through
   * another socket, a large change would overflow the monitor and cause a rebuild. Returns the error code, or empty.
   */
  changeOtherTables(messages: readonly NftMessage[]): string {
    return this.#send(messages).code
  }

  /**
   * As `changeOtherTables`, for a table that must outlive this process and withstand other programs, as the fence's do.
   * Where that takes two copies, the result is that of the owned one: another program may have deleted the other.
   * @param change gets the `owned` of `newTable`
   */
  changeLastingTable(table: string, change: (owned: boolean) => readonly NftMessage[]): string {
    const messages = change(this.#protection === 'owner')
    if (this.#protection === 'owner') return this.#send(messages).code
    const { code } = this.#send(messages.map((message) => forOwnedCopy(message, `${table}-owned`)))
    if (code === '') this.#send(messages)
    return code
  }

  /** The names of a family's tables, including those of other programs. */
  tableNames(in_: Family): string[] {
    return this.#dump(getTables(in_), 'newTable').map(parseTableName)
  }

  /** Ends every lease, blocking all VIPs. Returns an error code (they may stay open until `untilMs`), or empty. */
  close(): string {
    this.#leaseMap?.close()
    const result = this.#transact(closeAll(this.#table, this.#families))
    this.#isWritten = this.#isGranted = false
    if (result.code === '') this.#untilMs = 0
    return result.code
  }

  /** Deletes the nftables tables. Take the VIPs off all interfaces first, or they are served without a lease. */
  remove(): string {
    this.#leaseMap?.close()
    const result = this.#transact(this.#families.map((in_) => deleteTable(in_, this.#table)))
    if (result.code === '') {
      this.#guarded.clear()
      this.#isWritten = false
      this.#untilMs = 0
    }
    return result.code
  }

  dispose(): void {
    this.#stopMonitor()
    this.#netlink.close()
  }

  /** The remaining milliseconds of each leased address, read from the kernel. For tests and diagnosis. */
  leased(): Map<string, number> {
    const expiresMs = this.#elements(leaseSet)[0]?.expiresMs
    if (expiresMs === undefined) return new Map()
    return new Map([...this.#list('lease4'), ...this.#list('lease6')].map((address) => [address, expiresMs]))
  }

  /** Restarts the monitor for changes by other programs, dropping unread reports. Returns the error code, or empty. */
  #startMonitor(): string {
    this.#stopMonitor()
    try {
      if (this.#netlink instanceof Netlink) this.#monitor = new TableMonitor(this.#table, this.#netlink)
      return ''
    } catch (error) {
      if (!(error instanceof SyscallError)) throw error
      return error.code
    }
  }

  #stopMonitor(): void {
    this.#monitor?.close()
    this.#monitor = undefined
  }

  #withCopy(messages: readonly NftMessage[], protection = this.#protection): readonly NftMessage[] {
    return protection === 'copy'
      ? [...messages, ...messages.map((message) => forOwnedCopy(message, this.#copy))]
      : messages
  }

  /** Tests whether adding an existing element restarts its timeout (Linux ≥ 6.12). */
  #probeRestart(): boolean {
    const set = 'probe'
    const element = (timeoutMs: number): NftMessage =>
      addElements('inet', this.#table, set, [{ key: keyOf('192.0.2.1'), timeoutMs, restart: true }])
    if (this.#transact([newSet('inet', this.#table, set, 4, true, 1)]).code !== '') return false
    this.#transact([element(100_000)])
    this.#transact([element(200_000)])
    const [found] = this.#elements(set)
    this.#transact([{ ...newSet('inet', this.#table, set, 4, true, 1), kind: 'deleteSet', flags: 0 }])
    return found?.expiresMs !== undefined && found.expiresMs > 150_000
  }

  #list(set: string): string[] {
    return this.#elements(set).map(({ key }) => addressOf(key))
  }

  #elements(set: string): ReturnType<typeof parseElements> {
    return this.#dump(getElements('inet', this.#table, set), 'newElements').flatMap(parseElements)
  }

  #dump({ kind, body }: NftMessage, reply: NftMessage['kind']): Buffer[] {
    if (this.#netlink.send(netlinkMessage(typeOf(kind), NLM_F_REQUEST | NLM_F_DUMP, this.#sequence++, body)) !== '')
      return []
    return this.#netlink.receive().flatMap((answer) => (answer.type === typeOf(reply) ? [answer.body] : []))
  }

  /** Sends a query outside a transaction. Returns the error code, or empty. */
  #request({ kind, body }: NftMessage): string {
    const failed = this.#netlink.send(netlinkMessage(typeOf(kind), NLM_F_REQUEST, this.#sequence++, body))
    return failed || (refusalIn(this.#netlink.receive())?.code ?? '')
  }

  /** Applies the messages to the tables and to their copy, if there is one. */
  #transact(messages: readonly NftMessage[]): Outcome {
    return this.#send(this.#withCopy(messages))
  }

  #send(messages: readonly NftMessage[]): Outcome {
    if (messages.length === 0) return { code: '', atBegin: false }
    const first = this.#sequence
    const { bytes, last } = batch(messages, first)
    if (this.#asWithoutNftables) bytes.writeUInt16BE(noSubsystem, 18)
    this.#sequence = last + 2
    return this.#commit(bytes, last, first)
  }

  #commit(bytes: Buffer, last: number, first?: number): Outcome {
    const failed = this.#netlink.send(bytes)
    if (failed !== '') return { code: failed, atBegin: false }
    const answers = this.#netlink.receiveUntil(last)
    const refusal = refusalIn(answers)
    if (refusal === undefined) return { code: acknowledged(answers, last) ? '' : 'ENOMSG', atBegin: false }
    this.#netlink.receive()
    return { code: refusal.code, atBegin: refusal.sequence === first }
  }

  #explain({ code, atBegin }: Outcome): Reason {
    if (missing.has(code)) return nodeMessages.noNftables({ code })
    if (code !== 'EPERM') return nodeMessages.fenceRefused({ code })
    // Without CAP_NET_ADMIN the whole batch is refused. EPERM for one message means another process owns the table.
    return atBegin ? nodeMessages.noNftablesPermission() : nodeMessages.fenceTableInUse({ table: this.#table })
  }
}

interface Outcome {
  /** Empty, or the kernel's error. */
  readonly code: string
  /** The kernel refused the whole batch, rather than one of its messages. */
  readonly atBegin: boolean
}

/** Encodes a reusable batch. Its sequence numbers can repeat, because only one batch is in flight at a time. */
function prepare(messages: readonly NftMessage[]): Prepared {
  const { bytes, last } = batch(messages, 1)
  const pattern = Buffer.alloc(8)
  pattern.writeBigUInt64BE(BigInt(placeholder))
  const timeouts: number[] = []
  for (let at = bytes.indexOf(pattern); at >= 0; at = bytes.indexOf(pattern, at + 8)) timeouts.push(at)
  return { bytes, last, timeouts }
}
