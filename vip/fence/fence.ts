/**
 * The kernel-enforced lease. Guarded addresses are closed unless an element with a timeout says otherwise, and the kernel
 * removes that element without anybody's help. Every call is one nf_tables transaction, committed before it returns.
 *
 * Promise of `open`: when it returns empty, the kernel closes the fence no later than `untilMs`. A transaction can be late (the
 * process was paused, or another program held the kernel's nf_tables lock), and the kernel counts from its own moment. So each
 * attempt asks for a little less than the rest of the lease and is good only if it took no longer than that.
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
  getElements,
  getTable,
  newSet,
  parseElements,
  typeOf,
  type Family,
  type NftMessage,
} from './nftables.ts'
import { forOwnedCopy, newTable } from './nftables.ts'
import type { LeaseMap } from './lease-map.ts'
import { TableMonitor, type ForeignChange } from './monitor.ts'
import { macChains, macsOf } from './virtual-mac.ts'
import {
  addressOf,
  allFamilies,
  closeAll,
  defaultTable,
  egressChain,
  guard,
  keyOf,
  lease,
  leave,
  tables,
  unguard,
} from './ruleset.ts'

/** What each attempt holds back of the lease, milliseconds: what it may take. */
const attemptMs = [1, 5, 20]
/** With the owned copy, a transaction has twice the work to do. */
const attemptWithCopyMs = attemptMs.map((ms) => 2 * ms)
/** A shorter rest is not asked for: below a tick of the slowest kernel clock (10 ms) timeouts are rounded up. */
const shortestMs = 10
/** nftables counts in ticks and may round down by one of them, so the lease map ends that much earlier. */
const tickMs = 10
/** What a rebuild holds back of the lease that it carries over, milliseconds. */
const rebuildMs = 20
/** Stands for the timeout in a prepared batch; found again by its bytes. */
const placeholder = 0x1d7e_a5ed_b175

/** NFNL_SUBSYS_NONE of nfnetlink. */
const noSubsystem = 0
/** How a kernel without nf_tables, or without one of its families, says no. */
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

export interface FenceOptions {
  readonly table?: string
  /** Milliseconds of the clock that leases are given in. */
  readonly clock: () => number
  /** Opened after nftables, and closed before it. */
  readonly leaseMap?: LeaseMap | undefined
  /** Does without what Linux 6.9 and 6.12 brought (tables that belong to a socket, renewal in place). For tests. */
  readonly asOnOldKernels?: boolean
  /** With `asOnOldKernels`: also does without the owned copy, as before Linux 5.12. For tests. */
  readonly asWithoutOwners?: boolean
  /** Speaks to a part of the kernel that no kernel has, which answers as one without nftables does. For tests. */
  readonly asWithoutNftables?: boolean
}

export class Fence {
  readonly #netlink = new Netlink(NETLINK_NETFILTER)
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
  readonly #dressed = new Set<number>()
  #restartInPlace = false
  #egressError = ''

  #open: readonly string[] = []
  #untilMs = 0
  /** Batches for the current set of open addresses: with all sets emptied first, and in place. */
  #refill: Prepared | undefined
  #restart: Prepared | undefined

  /** @throws SyscallError when there is no such socket */
  constructor(options: FenceOptions) {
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
  /** The instant at which the kernel closes it (or has closed it); 0: closed by us. */
  get untilMs(): number {
    return this.#untilMs
  }
  /** For log and status: what this kernel offers. `egressError` is empty when announcements are guarded too. */
  get abilities(): { readonly owned: boolean; readonly restartInPlace: boolean; readonly egressError: string } {
    return { owned: this.#protection === 'owner', restartInPlace: this.#restartInPlace, egressError: this.#egressError }
  }
  get protection(): Protection {
    return this.#protection
  }

  /**
   * Sets the tables up, closed, in place of what an earlier process left, in one transaction: there is no instant at which a
   * guarded address is open. What the earlier process guarded stays guarded (its address may still be there).
   * Returns an error for people, or empty.
   */
  install(addresses: readonly string[] = []): Reason {
    this.#leaseMap?.close()
    // Later, whatever else the sets contain was put there by another program.
    const leftover = this.#families.length === 0 ? [...this.#list('guarded4'), ...this.#list('guarded6')] : []
    const guarded = [...new Set([...leftover, ...this.#guarded, ...addresses])]
    const remove = [this.#table, this.#copy].flatMap((table) =>
      allFamilies.filter((in_) => this.#request(getTable(in_, table)) === '').map((in_) => deleteTable(in_, table)),
    )
    // Before the transaction, so that no later change is missed.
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
        this.#forget()
        this.#untilMs = 0
        this.#devices.clear()
        this.#dressed.clear()
        for (const address of guarded) this.#guarded.add(address)
        this.#restartInPlace = !this.#asOnOldKernels && this.#probeRestart()
        return ''
      }
      error = this.#explain(result)
      if (result.code === 'EPERM') break
    }
    return error
  }

  /** What other programs have done to the tables since the last call; undefined: nothing. One system call when idle. */
  foreignChange(): ForeignChange | undefined {
    return this.#monitor?.poll()
  }

  /**
   * Replaces the tables, whatever has become of them, in one transaction that carries the current lease over, so that
   * traffic is not interrupted. The lease comes out shorter: call `open` next. Returns the error code, or empty.
   */
  rebuild(): string {
    const table = this.#table
    for (const [index, device] of this.#devices) {
      if (interfaceIndex(device) === index) continue
      this.#devices.delete(index)
      this.#dressed.delete(index)
    }
    // Deleting a missing table would fail the transaction. Its flags are unknown, so only a missing one is created.
    const absent = this.#families.filter((in_) => this.#request(getTable(in_, table)) !== '')
    const messages = [
      ...this.#families.map((in_) => deleteTable(in_, table)),
      ...tables(table, this.#families, [...this.#guarded], this.#protection === 'owner'),
      ...(this.#dressed.size === 0 ? [] : macsOf(table, this.#macs)),
      ...[...this.#devices].flatMap(([index, device]) => [
        ...egressChain(table, device, index),
        ...(this.#dressed.has(index) ? macChains(table, device, index) : []),
      ]),
    ]
    const structure = [...absent.map((in_) => newTable(in_, table, false)), ...this.#withCopy(messages)]
    const open = this.#open
    const beforeMs = this.#clock()
    const restMs = Math.floor(this.#untilMs - beforeMs) - rebuildMs
    const leases = restMs < shortestMs ? [] : lease(table, this.#families, open, restMs, false)
    const { code } = this.#send([...structure, ...this.#withCopy(leases)])
    this.#forget()
    // A late commit has made the lease too long. `open` sets it right, or closes the fence.
    if (code === '' && leases.length > 0 && this.#clock() - beforeMs > rebuildMs) this.open(open, this.#untilMs)
    return code
  }

  /** Whether tables stand, be they of an earlier process: what those guard is closed until somebody takes them over. */
  exists(): boolean {
    return this.#request(getTable('inet', this.#table)) === ''
  }

  /** Guards more addresses. Returns an error for people, or empty. */
  guard(addresses: readonly string[]): Reason {
    const fresh = addresses.filter((address) => !this.#guarded.has(address))
    const result = this.#transact(guard(this.#table, this.#families, fresh))
    if (result.code !== '') return this.#explain(result)
    for (const address of fresh) this.#guarded.add(address)
    return ''
  }

  /** Only for addresses that are on no interface any more. */
  unguard(addresses: readonly string[]): Reason {
    const known = addresses.filter((address) => this.#guarded.has(address))
    const result = this.#transact(unguard(this.#table, this.#families, known))
    if (result.code !== '') return this.#explain(result)
    for (const address of known) this.#guarded.delete(address)
    return ''
  }

  /** Guards announcements out of a device as well. Not being able to is no error: see `abilities.egressError`. */
  attach(device: string, index: number): void {
    if (!this.#families.includes('netdev') || this.#devices.get(index) === device) return
    const result = this.#transact(egressChain(this.#table, device, index))
    if (result.code === '' || result.code === 'EEXIST') this.#devices.set(index, device)
    // The egress hook came with Linux 5.16 and can be left out of a kernel.
    else this.#egressError = `no egress hook on ${device} (${result.code})`
  }

  /**
   * Gives exactly these VIPs link-layer addresses of their own, 6 bytes, on these devices (by index). Returns an error for people, or
   * empty.
   */
  dress(macs: ReadonlyMap<string, Buffer>, devices: ReadonlyMap<number, string>): Reason {
    if (macs.size === 0 && this.#dressed.size === 0) return ''
    const fresh = [...devices].filter(([index]) => !this.#dressed.has(index))
    const needed = nodeMessages.noVirtualMacHooks()
    if (fresh.some(([index]) => !this.#devices.has(index))) return needed
    const { code } = this.#transact([
      ...macsOf(this.#table, macs),
      ...fresh.flatMap(([index, device]) => macChains(this.#table, device, index)),
    ])
    if (code !== '') return about(needed, code)
    this.#macs = macs
    for (const [index] of fresh) this.#dressed.add(index)
    return ''
  }

  /**
   * Exactly these addresses may answer until `untilMs`, the others may not from now on. Returns empty, or why not: `EXPIRED` (too
   * little is left), `SLOW` (the kernel took too long, three times), or the kernel's error code, `ENOENT` when the table is gone.
   * On failure everything is closed as far as the kernel could be reached.
   */
  open(addresses: readonly string[], untilMs: number): string {
    const same =
      addresses.length === this.#open.length && addresses.every((address, index) => address === this.#open[index])
    if (same && untilMs === this.#untilMs && this.#clock() < untilMs) return ''
    if (!same) this.#forget()
    const inPlace = this.#restartInPlace && same
    let prepared = inPlace ? this.#restart : this.#refill
    if (prepared === undefined) {
      prepared = prepare(this.#withCopy(lease(this.#table, this.#families, addresses, placeholder, inPlace)))
      if (inPlace) this.#restart = prepared
      else this.#refill = prepared
    }
    let failure = 'SLOW'
    for (const spareMs of this.#protection === 'copy' ? attemptWithCopyMs : attemptMs) {
      const before = this.#clock()
      const timeoutMs = Math.floor(untilMs - before) - spareMs
      if (timeoutMs < shortestMs) {
        failure = 'EXPIRED'
        break
      }
      for (const at of prepared.timeouts) prepared.bytes.writeBigUInt64BE(BigInt(timeoutMs), at)
      // Until proven otherwise it may be open: whoever closes must not take it for closed.
      this.#open = addresses
      this.#untilMs = Math.max(this.#untilMs, untilMs)
      const code = this.#commit(prepared.bytes, prepared.last).code
      if (code !== '') {
        failure = code
        break
      }
      if (this.#clock() - before <= spareMs) {
        this.#untilMs = untilMs
        this.#leaseMap?.open(addresses, before + timeoutMs - tickMs, this.#clock)
        return ''
      }
    }
    this.close()
    // Whether it is open is not known: the same lease has to be tried again, not taken for granted.
    this.#open = []
    return failure
  }

  /** Drops the first packets of new TCP connections to these addresses for so long; nothing else changes. Returns the error code, or empty. */
  leave(addresses: readonly string[], timeoutMs: number): string {
    return this.#transact(leave(this.#table, addresses, timeoutMs)).code
  }

  /** Changes the elements of the drain's sets (`./drain-rules.ts`). Returns the error code, or empty. */
  drain(change: (table: string) => readonly NftMessage[]): string {
    return this.#transact(change(this.#table)).code
  }

  /**
   * Changes other tables of this process. Through another socket, the notifications of a large change would overflow
   * the monitor and cause a rebuild. Returns the error code, or empty.
   */
  changeOtherTables(messages: readonly NftMessage[]): string {
    return this.#send(messages).code
  }

  /** Ends every lease. Empty: the kernel has confirmed. Else the fence is closed only once `untilMs` has passed. */
  close(): string {
    this.#leaseMap?.close()
    const result = this.#transact(closeAll(this.#table, this.#families))
    if (result.code === '') {
      this.#forget()
      this.#untilMs = 0
    }
    return result.code
  }

  /** Removes the tables. Only when no guarded address is on an interface. */
  remove(): string {
    this.#leaseMap?.close()
    const result = this.#transact(this.#families.map((in_) => deleteTable(in_, this.#table)))
    if (result.code === '') {
      this.#guarded.clear()
      this.#forget()
      this.#untilMs = 0
    }
    return result.code
  }

  dispose(): void {
    this.#stopMonitor()
    this.#netlink.close()
  }

  /** Milliseconds after which each leased address closes, as the kernel says. For tests and diagnosis. */
  leased(): Map<string, number> {
    const found = new Map<string, number>()
    for (const set of ['lease4', 'lease6']) {
      for (const { key, expiresMs } of this.#elements(set))
        if (expiresMs !== undefined) found.set(addressOf(key), expiresMs)
    }
    return found
  }

  /** Discards the changes reported so far. Returns the error code, or empty. */
  #startMonitor(): string {
    this.#stopMonitor()
    try {
      this.#monitor = new TableMonitor(this.#table, this.#netlink)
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

  #forget(): void {
    this.#open = []
    this.#refill = undefined
    this.#restart = undefined
  }

  /** Whether an element that is there starts anew when it is added again (Linux ≥ 6.12): found out by trying. */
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
    const { kind, body } = getElements('inet', this.#table, set)
    if (this.#netlink.send(netlinkMessage(typeOf(kind), NLM_F_REQUEST | NLM_F_DUMP, this.#sequence++, body)) !== '')
      return []
    return this.#netlink
      .receive()
      .filter(({ type }) => type === typeOf('newElements'))
      .flatMap((answer) => parseElements(answer.body))
  }

  /** A question that is no transaction. Returns the error code, or empty. */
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
    // Without the capability the whole batch is refused; with it, only what touches a table of somebody else.
    return atBegin ? nodeMessages.noNftablesPermission() : nodeMessages.fenceTableInUse({ table: this.#table })
  }
}

interface Outcome {
  /** Empty, or the kernel's error. */
  readonly code: string
  /** The batch as such was refused, not a message in it. */
  readonly atBegin: boolean
}

/** A batch whose timeouts can be filled in. Its sequence numbers stay the same: each batch is answered before the next. */
function prepare(messages: readonly NftMessage[]): Prepared {
  const { bytes, last } = batch(messages, 1)
  const pattern = Buffer.alloc(8)
  pattern.writeBigUInt64BE(BigInt(placeholder))
  const timeouts: number[] = []
  for (let at = bytes.indexOf(pattern); at >= 0; at = bytes.indexOf(pattern, at + 8)) timeouts.push(at)
  return { bytes, last, timeouts }
}
