/** `vrrp_instance` and `vrrp_sync_group` as VIPs, their groups and their preferred node. Pure. */
import { keepalivedMessages } from '../../../messages/en/keepalived.ts'
import { familyOf, kindOf } from '../../config/values/address.ts'
import { addressOf, duration, given, plainName, type Draft, type Part } from '../draft/draft.ts'
import { Block, numberOf, skipArguments } from './block.ts'
import type { Statement } from './lines.ts'

/** What is known about the machine that the file belongs to. */
export interface Machine {
  /** Its name as a node of the cluster. */
  readonly name: string | undefined
  readonly defaultInterface: string | undefined
}

interface Instance {
  readonly name: string
  readonly vips: readonly Part[]
  /** Between two VRRP advertisements. */
  readonly intervalMs: number
  /** The fields of `failover` when this machine is the preferred one. */
  readonly preference: Part | undefined
}

/** Options of an address that only tell the kernel how to list or configure it, with their number of values. */
const withoutEffect: ReadonlyMap<string, number> = new Map([
  ['label', 1],
  ['brd', 1],
  ['broadcast', 1],
  ['-nodad', 0],
  ['nodad', 0],
  ['no_track', 0],
])

const maxVips = 2000

export function readVrrp(draft: Draft, top: Block, machine: Machine): void {
  const instances = top.blocks(['vrrp_instance'], 1).map((statement) => readInstance(draft, statement, machine))
  const groupOf = readSyncGroups(draft, top, new Set(instances.map(({ name }) => name)))
  const groups = Map.groupBy(
    instances.filter(({ vips }) => vips.length > 0),
    ({ name }) => groupOf.get(name) ?? name,
  )
  const preferences: Part[] = []
  for (const [title, members] of groups) {
    const preference = members.find((instance) => instance.preference !== undefined)?.preference
    if (groups.size === 1) {
      draft.failover = preference
      break
    }
    // "default" stands for the VIPs without a group.
    const name = draft.fresh('group', plainName(title) === 'default' ? 'default-group' : title)
    for (const vip of members.flatMap(({ vips }) => vips)) vip['group'] = name
    if (preference !== undefined) preferences.push({ name, ...preference })
  }
  if (preferences.length > 0) draft.failover = { groups: preferences }
  if (groups.size === 0) return
  // A backup takes over within four intervals. The addresses are keepalived's until the cut-over, even while silent.
  const intervalMs = [...groups.values()].flat().reduce((longest, one) => Math.max(longest, one.intervalMs), 1000)
  draft.failover = { ...draft.failover, conflictTimeout: `${Math.min(Math.ceil((5 * intervalMs) / 1000), 600)}s` }
}

/** The name of the sync group of each instance that is in one. */
function readSyncGroups(draft: Draft, top: Block, instances: ReadonlySet<string>): Map<string, string> {
  const groupOf = new Map<string, string>()
  for (const { args, children } of top.blocks(['vrrp_sync_group'], 1)) {
    const block = new Block(draft, children)
    // Old files list the instances without `group`.
    const entries = [
      ...block.blocks(['group'], 0).flatMap((group) => group.children),
      ...block.blocks([...instances], Infinity),
    ]
    for (const entry of entries) {
      for (const name of [entry.name, ...entry.args]) {
        if (instances.has(name)) groupOf.set(name, args[0] ?? 'group')
        else draft.note('skipped', entry, keepalivedMessages.notDefined({ name }))
      }
    }
    block.finish()
  }
  return groupOf
}

function readInstance(draft: Draft, statement: Statement, machine: Machine): Instance {
  const name = statement.args[0] ?? 'vip'
  const block = new Block(draft, statement.children)
  const device = block.last(['interface'])?.args[0] ?? machine.defaultInterface
  const vips = block
    .blocks(['virtual_ipaddress', 'virtual_ipaddress_excluded'], 0)
    .flatMap(({ children }) => children)
    .map((entry) => readAddress(draft, entry, name, device))
    .filter((vip) => vip !== undefined)
  if (vips.length === 0) draft.note('skipped', statement, keepalivedMessages.noVirtualAddress())
  const vmac = block.last(['use_vmac'])
  if (vmac !== undefined) setVirtualMac(draft, vmac, vips, block.number(['virtual_router_id'], 1, 255))
  const preference = readPreference(draft, block, machine.name)
  const intervalMs = block.milliseconds(['advert_int'], 0, 255) ?? 1000
  block.finish()
  return { name, vips, preference, intervalMs }
}

function readAddress(draft: Draft, entry: Statement, instance: string, device: string | undefined): Part | undefined {
  const [, host = '', length] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(entry.name) ?? []
  const address = addressOf(host)
  if (address === undefined)
    return void draft.note('skipped', entry, keepalivedMessages.notAnAddress({ text: entry.name }))
  if (kindOf(address) === 'link-local') return void draft.note('skipped', entry, keepalivedMessages.linkLocalVip())
  if (draft.vips.some((vip) => vip['address'] === address)) {
    return void draft.note('skipped', entry, keepalivedMessages.duplicateVip())
  }
  // One VIP over the limit already makes the document invalid, so stop adding more.
  if (draft.vips.length > maxVips) return undefined
  let chosen = device
  const unknown: string[] = []
  for (let at = 0; at < entry.args.length; at++) {
    const word = entry.args[at]!
    if (word === 'dev' && at + 1 < entry.args.length) chosen = entry.args[++at]
    else if (word === 'scope' && entry.args[at + 1] === 'global') at++
    else if (withoutEffect.has(word)) at += withoutEffect.get(word)!
    else unknown.push(word)
  }
  if (unknown.length > 0) skipArguments(draft, entry, unknown)
  new Block(draft, entry.children).finish()
  const prefixLength = length === undefined ? undefined : Number(length)
  const vip = given({ name: draft.fresh('vip', instance), address, prefixLength, interface: chosen })
  draft.vips.push(vip)
  return vip
}

/** A virtual MAC address belongs to one VIP of each family here, and to a whole instance in keepalived. */
function setVirtualMac(draft: Draft, source: Statement, vips: readonly Part[], routerId: number | undefined): void {
  const family = (vip: Part): number => familyOf(vip['address'] as string)
  for (const vip of vips) {
    const isTaken = draft.vips.some((other) => other['virtualMac'] === routerId && family(other) === family(vip))
    if (routerId !== undefined && !isTaken) vip['virtualMac'] = routerId
    else draft.note('differs', source, keepalivedMessages.needsVirtualMac({ address: String(vip['address']) }))
  }
}

/** A file has the priority of one machine only. `state MASTER` and priority 255 say that it is the highest. */
function readPreference(draft: Draft, block: Block, node: string | undefined): Part | undefined {
  const state = block.last(['state'])
  const priority = block.last(['priority'])
  const preemption = block.last(['preempt', 'nopreempt'], 0)
  const delay = block.last(['preempt_delay'])
  const role = state?.args[0]?.toUpperCase()
  if (state !== undefined && role !== 'MASTER' && role !== 'BACKUP') skipArguments(draft, state, state.args)
  const isPreferred = numberOf(draft, priority, 1, 255) === 255 || role === 'MASTER'
  const source = priority ?? state
  if (!isPreferred || node === undefined) {
    const why = isPreferred ? keepalivedMessages.unknownNodeName() : keepalivedMessages.unknownPreferredNode()
    for (const one of [source, preemption, delay]) {
      if (one?.name === 'nopreempt') draft.note('needless', one, keepalivedMessages.noPreemption())
      else if (one !== undefined) draft.note('skipped', one, why)
    }
    return undefined
  }
  draft.note('differs', source!, keepalivedMessages.preferredNode({ node }))
  // keepalived ignores both settings on an instance that starts as MASTER.
  const ignored = role === 'MASTER' ? [preemption?.name === 'nopreempt' ? preemption : undefined, delay] : []
  for (const one of ignored) {
    if (one !== undefined) draft.note('differs', one, keepalivedMessages.ignoredWithMaster())
  }
  const seconds = numberOf(draft, delay, 1, 86_400, /^\d*\.?\d+$/)
  const preemptDelay = seconds === undefined ? undefined : duration(seconds * 1000)
  return given({ preferredNode: node, preempt: preemption?.name !== 'nopreempt', preemptDelay })
}
