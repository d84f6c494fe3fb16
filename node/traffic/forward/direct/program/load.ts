/** Loads the eBPF program of `forward: direct` and gives typed access to its maps. types.ts documents the methods. */
import { createHash } from 'node:crypto'
import { AccessLists, type AccessList } from './access-lists.ts'
import { addressBytes, macBytes } from './addresses.ts'
import { attach } from './attach.ts'
import { Flows, flowWays } from './flows.ts'
import { words } from './libbpf.ts'
import { Members } from './members.ts'
import { loadObject, type LoadedObject } from './object.ts'
import { Ports } from './ports.ts'
import { Tables } from './tables.ts'
import { testRun } from './test-run.ts'
import {
  dropReasons,
  limits,
  type Attachment,
  type DirectProgram,
  type DropReason,
  type LoadOptions,
  type Unavailable,
} from './types.ts'

export { objectFile } from './object.ts'

const defaultFlowEntries = 1 << 21
const serviceCounterCount = dropReasons.length + 2
/** Keeps expiry times within 32 bits. */
const maxIdleSeconds = 1 << 30

/** Loads the program without attaching it, or returns why this process cannot. */
export function loadProgram(options: LoadOptions): DirectProgram | Unavailable {
  const buckets = 2 ** Math.ceil(Math.log2(Math.max((options.flowEntries ?? defaultFlowEntries) / flowWays, 1)))
  const object = loadObject(buckets, options.leaseMapFd)
  if ('reason' in object) return object
  try {
    return failingAfterClose(programOf(object, buckets, options.hashKey))
  } catch (error) {
    object.close()
    return { reason: 'kernel', detail: (error as Error).message }
  }
}

/** After `close` the shared memory is gone and the descriptors may be reused, so a late call must not reach them. */
function failingAfterClose(program: DirectProgram): DirectProgram {
  const release = program.close.bind(program)
  program.close = (): void => {
    release()
    for (const method of Object.keys(program)) {
      Reflect.set(program, method, () => {
        if (method !== 'close') throw new Error(`${method}: the eBPF program is closed`)
      })
    }
  }
  return program
}

function programOf(object: LoadedObject, buckets: number, hashKey: LoadOptions['hashKey']): DirectProgram {
  const settings = object.map('settings')
  const services = object.map('services')
  const serviceCounters = object.map('service_counters')
  const leases = object.map('leases')
  const ports = new Ports(object.map('ports'))
  const accessLists = new AccessLists(object.map('access_rules'))
  const tables = new Tables(object.map('tables'), object.map('chunks'))
  const members = new Members(object.map('members'), object.map('member_counters'))
  const idleSeconds = new Map<number, number>()
  const flows = new Flows(object.map('flows'), buckets * flowWays, object.map('flow_events'), members, idleSeconds)
  /** Each service's list, then the one before it: a packet on another CPU may still read that during a change. */
  const listsOfService = new Map<number, AccessList[]>()
  const attachments: Attachment[] = []

  function setLocalMacs(macs: readonly string[]): void {
    if (macs.length > limits.localMacs) throw new RangeError(`more than ${limits.localMacs} local MAC addresses`)
    const value = Buffer.alloc(48 + 8 * limits.localMacs)
    createHash('sha512').update(hashKey).digest().copy(value, 0, 0, 40)
    value.writeUInt32LE(buckets - 1, 40)
    macs.forEach((mac, index) => value.set(macBytes(mac), 48 + 8 * index))
    settings.set(words(0), value)
  }
  setLocalMacs([])
  object.map('tc_programs').set(words(0), words(object.programs.tc))

  return {
    setService(id, service) {
      if (!(id >= 0 && id < limits.services)) throw new RangeError(`service id ${id} is out of range`)
      const lists = listsOfService.get(id) ?? []
      for (const old of lists.splice(1)) old.remove()
      const list = accessLists.add(service.allow ?? [], service.deny ?? [])
      listsOfService.set(id, [list, ...lists])
      const idle = Math.min(Math.ceil(service.idleSeconds), maxIdleSeconds)
      services.set(words(id), words(idle, list.id, service.hashSource === true ? 1 : 0))
      idleSeconds.set(id, idle)
      ports.set(id, service.endpoints)
    },
    removeService(id) {
      ports.set(id, [])
      tables.set(id, new Uint16Array())
      members.removeAllOf(id)
      for (const list of listsOfService.get(id) ?? []) list.remove()
      listsOfService.delete(id)
      idleSeconds.delete(id)
      serviceCounters.resetCounters(id, serviceCounterCount)
    },
    setTable(service, slots) {
      if (slots.length > limits.tableSize) throw new RangeError(`a table has at most ${limits.tableSize} entries`)
      tables.set(service, slots)
    },
    setMember: (slot, member) => members.set(slot, member),
    removeMember: (slot) => members.remove(slot),
    setLocalMacs,
    setLease: (address, deadlineNs) =>
      leases.set(addressBytes(address), new Uint8Array(BigUint64Array.of(deadlineNs).buffer)),
    takeFlowEvents: (max) => flows.takeEvents(max),
    scanFlows: (cursor, entries) => flows.scan(cursor, entries),
    countFlows: (cursor, entries, counts) => flows.count(cursor, entries, counts),
    putFlow: (flow) => flows.put(flow),
    memberCounters: (slot) => members.counters(slot),
    serviceCounters(id) {
      const sums = serviceCounters.sums(id, serviceCounterCount)
      const [untrackedFlows = 0, lostEvents = 0] = sums.slice(dropReasons.length)
      const drops = Object.fromEntries(dropReasons.map((reason, index) => [reason, sums[index]]))
      return { drops: drops as Record<DropReason, number>, untrackedFlows, lostEvents }
    },
    attach(name, mode, options) {
      const result = attach(object.programs, name, mode, options ?? {})
      if (!('error' in result)) attachments.push(result)
      return result
    },
    testRun: (type, frame, options) => testRun(object.programs[type], type, frame, options ?? {}),
    close() {
      for (const attachment of attachments) attachment.detach()
      object.close()
    },
  }
}
