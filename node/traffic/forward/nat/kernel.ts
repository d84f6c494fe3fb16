/** Kernel state other than single connections: the rule table, its counters, and whether IP forwarding is on. */
import { about } from '../../../../messages/en/common.ts'
import { proxyMessages } from '../../../../messages/en/proxy.ts'
import type { Message } from '../../../../messages/message.ts'
import { tableExists as exists } from '../../../../vip/fence/exists.ts'
import {
  attribute,
  attributesOf,
  Netlink,
  NETLINK_NETFILTER,
  netlinkMessage,
  NLM_F_DUMP,
  NLM_F_REQUEST,
} from '../../../../vip/kernel/syscalls.ts'
import type { Helper } from './plan.ts'
import { closes, helperObject, natTable, type IpVersion } from './ruleset.ts'
import { waitingDisk } from '../../../base/disk/disk.ts'
import {
  findKernelFiles,
  readKernelFile,
  readLargeKernelFile,
  writeKernelFile,
} from '../../../base/disk/kernel-files.ts'

/** Never whatever `nft` is first in PATH: this process may be root. */
const programs = ['/usr/sbin/nft', '/sbin/nft', '/usr/bin/nft']
const limitMs = 10_000

async function findNft(): Promise<string | undefined> {
  for (const path of programs) if (await waitingDisk.exists(path)) return path
  return undefined
}

async function nft(
  args: readonly string[],
  input: string,
): Promise<{ readonly output: string; readonly error: Message | undefined }> {
  const program = await findNft()
  if (program === undefined) return { output: '', error: proxyMessages.nftMissing() }
  const { execFile } = await waitingDisk.prepareProgram(program)
  return new Promise((resolve) => {
    const child = execFile(program, args, { timeout: limitMs, maxBuffer: 1024 * 1024 }, (error, output, errors) => {
      if (error === null) return resolve({ output, error: undefined })
      const [first = ''] = errors.split('\n')
      resolve({
        output,
        error: /Operation not permitted/.test(errors)
          ? proxyMessages.nftNotPermitted()
          : about('nft', first || error.message),
      })
    })
    child.stdin?.on('error', () => undefined)
    child.stdin?.end(input)
  })
}

/** One transaction. @returns why it was refused, if it was */
export async function commit(transaction: string): Promise<Message | undefined> {
  return (await nft(['-f', '-'], transaction)).error
}

/** Whether the kernel has a conntrack helper and its NAT part. nft loads the first on demand, but never the second. */
export async function hasHelper(helper: Helper): Promise<boolean> {
  const { error } = await nft(
    ['--check', '-f', '-'],
    `table inet ${natTable}-check {\n${helperObject(helper).join(' ')}\n}\n`,
  )
  const modules = await readLargeKernelFile('/proc/modules').catch(() => '')
  const isModule = (name: string): boolean => `\n${modules}`.includes(`\n${name} `)
  return error === undefined && (isModule(`nf_nat_${helper}`) || !isModule(`nf_conntrack_${helper}`))
}

/** Whether the table is there, from an earlier process. */
export function tableExists(): boolean {
  return exists('inet', natTable)
}

/** The IP versions for which an earlier process enabled forwarding, so that its table drops all other traffic. */
export async function closedBefore(): Promise<IpVersion[]> {
  if (!tableExists()) return []
  const { output } = await nft(['list', 'table', 'inet', natTable], '')
  return ([4, 6] as const).filter((version) => output.includes(closes(version)))
}

const GET_OBJECTS = (10 << 8) | 19
const COUNTER = 1

/** Bytes by name of the counter; empty when there is no table. */
export function counters(): Map<string, number> {
  const found = new Map<string, number>()
  const netlink = new Netlink(NETLINK_NETFILTER)
  const type = Buffer.from([0, 0, 0, COUNTER])
  const body = Buffer.concat([
    Buffer.from([1, 0, 0, 0]),
    attribute(1, Buffer.from(`${natTable}\0`)),
    attribute(3, type),
  ])
  netlink.send(netlinkMessage(GET_OBJECTS, NLM_F_REQUEST | NLM_F_DUMP, 1, body))
  for (const answer of netlink.receive()) {
    let name = ''
    for (const [field, value] of attributesOf(answer.body, 4)) {
      if (field === 2) name = value.toString('latin1', 0, value.length - 1)
      if (field !== 4) continue
      for (const [part, count] of attributesOf(value)) if (part === 1) found.set(name, Number(count.readBigUInt64BE()))
    }
  }
  netlink.close()
  return found
}

const settings = { 4: '/proc/sys/net/ipv4/ip_forward', 6: '/proc/sys/net/ipv6/conf/all/forwarding' } as const

export function forwards(version: IpVersion): boolean {
  try {
    return readKernelFile(settings[version]).trim() !== '0'
  } catch {
    return false
  }
}

/** @returns why it could not be set; undefined on success */
export function setForwarding(version: IpVersion, on: boolean): Message | undefined {
  try {
    // With IPv6 forwarding on, Linux ignores router advertisements by default, and would lose its default route.
    if (on && version === 6) {
      for (const file of findKernelFiles('/proc/sys/net/ipv6/conf/*/accept_ra'))
        if (readKernelFile(file).trim() === '1') writeKernelFile(file, '2')
    }
    writeKernelFile(settings[version], on ? '1' : '0')
    return undefined
  } catch (error) {
    return proxyMessages.sysctlFailed({ setting: settings[version], cause: (error as Error).message })
  }
}

/** Percent of the kernel's table of connections that is in use. */
export function tableUse(): number {
  try {
    const read = (name: string): number => Number(readKernelFile(`/proc/sys/net/netfilter/nf_conntrack_${name}`))
    return (read('count') / read('max')) * 100
  } catch {
    return 0
  }
}
