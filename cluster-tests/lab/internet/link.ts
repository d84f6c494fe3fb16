/**
 * A packet-level link with delay, rate and loss between two network namespaces. TCP and QUIC see a real path: their
 * handshakes, acknowledgments and retransmissions all cross it. IPv4 only. Needs root, /dev/net/tun and a C compiler.
 */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { findProgram } from '../../../testing/find-program.ts'
import { addNamespace, inside, removeNamespace } from '../../../testing/namespaces.ts'
import { must } from '../network.ts'
import { matchNodePriority } from '../priority.ts'
import { scratchDirectory, startProgram, type Owner } from '../program.ts'

export interface LinkOptions {
  /** The namespace of the proxy, or of its gateway. Default: that of this process. */
  readonly near?: string | undefined
  /** From 0 to 255, and different for each link of `near`. The link's network is 198.18.INDEX.0/24. Default 0. */
  readonly index?: number
  readonly roundTripMs: number
  /** The line rate of each direction, in Mbit/s. Default 1,000. */
  readonly megabits?: number
  /** A packet that would wait longer for the line is dropped. Default: one round trip, and at least 20 ms. */
  readonly queueMs?: number
  /** The probability that a packet is lost, in each direction. Default 0. */
  readonly loss?: number
  readonly seed?: number
}

export interface Link {
  /** A new namespace, whose default route is the link. */
  readonly far: string
  readonly nearAddress: string
  readonly farAddress: string
}

export const canStartLink: boolean =
  process.getuid?.() === 0 && existsSync('/dev/net/tun') && findProgram('cc') !== undefined

/** Creates a network namespace that has only loopback and lasts until `owner` ends. Returns its name. */
export async function createNamespace(owner: Owner): Promise<string> {
  const name = `haechi-link-${randomBytes(4).toString('hex')}`
  await addNamespace(name)
  owner.teardown(() => removeNamespace(name))
  await configure(name, ['link set lo up'])
  return name
}

let relayProgram: Promise<string> | undefined

async function compileRelay(): Promise<string> {
  const file = join(scratchDirectory({ teardown: (remove) => void process.on('exit', () => void remove()) }), 'link')
  await must('link', ['cc', '-O1', '-o', file, join(import.meta.dirname, 'link.c'), '-lm'])
  return file
}

/** Starts a link that lasts until `owner` ends. */
export async function startLink(owner: Owner, options: LinkOptions): Promise<Link> {
  const { near, index = 0, roundTripMs, megabits = 1000, loss = 0, seed = 1 } = options
  const { queueMs = Math.max(20, roundTripMs) } = options
  const file = await (relayProgram ??= compileRelay())
  const far = await createNamespace(owner)
  const device = `wan${index}`
  // A fast line relays a millisecond of TCP segments as one packet, which saves most of the CPU time. Random loss must
  // hit single segments.
  const segments = loss > 0 ? 1 : Math.min(44, Math.ceil(megabits / 12))
  const ends = [near === undefined ? `/proc/${process.pid}/ns/net` : `/run/netns/${near}`, `/run/netns/${far}`]
  const settings = [roundTripMs / 2, megabits, queueMs, loss, seed, Number(segments > 1)].map(String)
  const relay = startProgram(owner, file, [...ends, device, ...settings], { detached: true })
  await relay.until('the link starts', () => relay.output().includes('ready'))
  matchNodePriority(relay.process.pid!)

  const link = { far, nearAddress: `198.18.${index}.1`, farAddress: `198.18.${index}.2` }
  const up = `link set ${device} txqueuelen 10000 gso_max_segs ${segments} up`
  await configure(near, [`address add ${link.nearAddress}/24 dev ${device}`, up])
  await configure(far, [`address add ${link.farAddress}/24 dev ${device}`, up, `route add default dev ${device}`])
  // The default send buffer of 4 MiB would limit an upload to about 210 Mbit/s at 100 ms.
  await must('link', inside(far, ['sysctl', 'net.ipv4.tcp_wmem=4096 16384 16777216']))
  return link
}

async function configure(namespace: string | undefined, commands: readonly string[]): Promise<void> {
  const where = namespace === undefined ? [] : ['-n', namespace]
  await must('link', ['ip', ...where, '-batch', '-'], `${commands.join('\n')}\n`)
}
