/** Loads the object file into the kernel, or finds out why that is not possible. */
import koffi from 'koffi'
import { existsSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { errnoName } from '../../../../../vip/kernel/syscalls.ts'
import type { Programs } from './attach.ts'
import { BpfMap, native, type Pointer } from './libbpf.ts'
import type { Unavailable } from './types.ts'

export const objectFile: string = fileURLToPath(new URL('direct.o', import.meta.url))
const programNames = { xdp: 'haechi_xdp', tc: 'haechi_tc', tcEntry: 'haechi_tc_entry' } as const

export interface LoadedObject {
  programs: Programs
  map(name: string): BpfMap
  close(): void
}

function missingCapabilities(): string[] {
  const effective = BigInt(`0x${/^CapEff:\s*(\w+)/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? 0}`)
  const has = (bit: bigint): boolean => ((effective >> bit) & 1n) === 1n
  const CAP_NET_ADMIN = 12n
  const CAP_SYS_ADMIN = 21n
  const CAP_BPF = 39n
  return [...(has(CAP_BPF) || has(CAP_SYS_ADMIN) ? [] : ['CAP_BPF']), ...(has(CAP_NET_ADMIN) ? [] : ['CAP_NET_ADMIN'])]
}

/** What is missing, as far as that shows without loading anything into the kernel. */
export function missingPrerequisite(): Unavailable | undefined {
  try {
    native()
  } catch {
    return { reason: 'library', detail: 'libbpf.so.1' }
  }
  if (!existsSync(objectFile)) return { reason: 'object', detail: objectFile }
  const missing = missingCapabilities()
  return missing.length > 0 ? { reason: 'capabilities', detail: missing.join(', ') } : undefined
}

export function loadObject(buckets: number, leaseMapFd: number | undefined): LoadedObject | Unavailable {
  const missing = missingPrerequisite()
  if (missing !== undefined) return missing
  const bpf = native()
  const object = bpf.bpf_object__open_file(objectFile, null)
  if (object === null) return { reason: 'object', detail: `${objectFile}: ${errnoName(koffi.errno())}` }
  const found = (pointer: Pointer | null, name: string): Pointer => {
    if (pointer === null) throw new Error(`${objectFile} has no ${name}`)
    return pointer
  }
  // A map that reuses a descriptor takes the name that the kernel has for it.
  const leases = bpf.bpf_object__find_map_by_name(object, 'leases')
  const findMap = (name: string): Pointer =>
    found(name === 'leases' ? leases : bpf.bpf_object__find_map_by_name(object, name), name)
  const findProgram = (name: string): Pointer => found(bpf.bpf_object__find_program_by_name(object, name), name)

  // libbpf asks for the verifier's log only after a failure.
  const log = Buffer.alloc(1 << 16)
  for (const name of Object.values(programNames)) bpf.bpf_program__set_log_buf(findProgram(name), log, log.length)
  const result =
    bpf.bpf_map__set_max_entries(findMap('flows'), buckets) ||
    (leaseMapFd === undefined ? 0 : bpf.bpf_map__reuse_fd(findMap('leases'), leaseMapFd)) ||
    bpf.bpf_object__load(object)
  if (result < 0) {
    bpf.bpf_object__close(object)
    const lastLines = log.toString('latin1', 0, log.indexOf(0)).trim().split('\n').slice(-3, -1)
    return { reason: 'kernel', detail: [errnoName(-result), ...lastLines].join('; ') }
  }

  const maps: BpfMap[] = []
  const fdOf = (name: string): number => bpf.bpf_program__fd(findProgram(name))
  return {
    programs: { xdp: fdOf(programNames.xdp), tc: fdOf(programNames.tc), tcEntry: fdOf(programNames.tcEntry) },
    map(name: string): BpfMap {
      const map = new BpfMap(name, bpf.bpf_map__fd(findMap(name)))
      maps.push(map)
      return map
    },
    close(): void {
      for (const map of maps) map.unmap()
      bpf.bpf_object__close(object)
    },
  }
}
