/**
 * Measures at the ports of a lab's bridge what enters and leaves the nodes. Nothing here relies on Haechi's counters.
 */
import { spawn } from 'node:child_process'
import { serviceEnvironment } from '../../lab/cluster.ts'
import type { Lab } from '../../lab/lab.ts'
import { inside } from '../../../testing/namespaces.ts'
import { runCommand } from '../../lab/network.ts'
import { waitFor } from '../../lab/wait.ts'

async function onBridge(lab: Lab, argv: readonly string[], input = ''): Promise<string> {
  const { code, stdout, stderr } = await runCommand(inside(lab.plan.bridge, argv), { input, env: serviceEnvironment() })
  if (code !== 0) throw new Error(`${argv.join(' ')}: ${stderr}`)
  return stdout
}

/** Bytes of IPv4 packets at the nodes' ports. */
export interface NodeBytes {
  /** Addressed to the client, in either direction. */
  readonly toClient: number
  /** Sent by the client to a node. */
  readonly fromClient: number
  /** Everything that the nodes received. */
  readonly received: number
}

/** Counts while `action` runs. */
export async function countNodeBytes(lab: Lab, action: () => Promise<void>): Promise<NodeBytes> {
  const nodes = `{ ${lab.cluster
    .serving()
    .map(({ name }) => `"${name}"`)
    .join(', ')} }`
  const client = lab.host('client').address
  await onBridge(
    lab,
    ['nft', '-f', '-'],
    `table bridge wire {
      counter toClient {}
      counter fromClient {}
      counter received {}
      chain forward {
        type filter hook forward priority 0;
        iifname ${nodes} ip daddr ${client} counter name toClient
        oifname ${nodes} ip daddr ${client} counter name toClient
        oifname ${nodes} ip saddr ${client} counter name fromClient
        oifname ${nodes} ether type ip counter name received
      }
    }\n`,
  )
  try {
    await action()
    const { nftables } = JSON.parse(await onBridge(lab, ['nft', '-j', 'list', 'table', 'bridge', 'wire'])) as {
      nftables: { counter?: { name: keyof NodeBytes; bytes: number } }[]
    }
    const bytes = (name: keyof NodeBytes): number =>
      nftables.find(({ counter }) => counter?.name === name)!.counter!.bytes
    return { toClient: bytes('toClient'), fromClient: bytes('fromClient'), received: bytes('received') }
  } finally {
    await onBridge(lab, ['nft', 'delete', 'table', 'bridge', 'wire'])
  }
}

/** A datagram of the agent's stream at a bridge port. */
export interface StreamPacket {
  readonly host: string
  readonly direction: 'to host' | 'from host'
  readonly family: 4 | 6
  /** When the client sent it, in Unix milliseconds. */
  readonly sentMs: number
}

export interface Capture {
  /** Grows until `stop`. */
  readonly packets: readonly StreamPacket[]
  /** @throws Error when tcpdump has missed packets. */
  stop(): Promise<void>
}

// Layouts: pcap-savefile(5), in the byte order of this machine, and LINKTYPE_LINUX_SLL2.
const fileHeaderBytes = 24
const recordHeaderBytes = 16
const packetOutgoing = 4
const etherTypeIpv6 = 0x86dd

/** Captures the agent's stream to a UDP port, on all ports of the bridge. */
export async function captureStream(lab: Lab, port: number): Promise<Capture> {
  const links = JSON.parse(await onBridge(lab, ['ip', '-j', 'link'])) as { ifindex: number; ifname: string }[]
  const names = new Map(links.map(({ ifindex, ifname }) => [ifindex, ifname]))
  const options = '-i any -y LINUX_SLL2 -s 128 -B 16384 -n -U --immediate-mode -Z root -w -'.split(' ')
  // The stream's datagrams have 8 bytes of data; those of the VIP check are empty.
  const filter = `udp dst port ${port} and (ip[2:2] = 36 or ip6[4:2] = 16)`
  const [file, ...args] = inside(lab.plan.bridge, ['tcpdump', ...options, filter])
  const tcpdump = spawn(file!, args, { env: serviceEnvironment() })
  const closed = new Promise((resolve) => tcpdump.on('close', resolve))
  const packets: StreamPacket[] = []
  let unread = Buffer.alloc(0)
  let offset = fileHeaderBytes
  tcpdump.stdout.on('data', (data: Buffer) => {
    unread = Buffer.concat([unread, data])
    while (offset + recordHeaderBytes <= unread.length) {
      const end = offset + recordHeaderBytes + unread.readUInt32LE(offset + 8)
      if (end > unread.length) break
      const frame = unread.subarray(offset + recordHeaderBytes, end)
      packets.push({
        host: names.get(frame.readUInt32BE(4)) ?? '',
        direction: frame[10] === packetOutgoing ? 'to host' : 'from host',
        family: frame.readUInt16BE(0) === etherTypeIpv6 ? 6 : 4,
        sentMs: frame.readDoubleBE(frame.length - 8),
      })
      unread = unread.subarray(end)
      offset = 0
    }
  })
  let log = ''
  tcpdump.stderr.on('data', (data: Buffer) => (log += data.toString()))
  await waitFor('tcpdump', () => log.includes('listening on') || log, { timeoutMs: 30_000, everyMs: 10 })
  return {
    packets,
    async stop() {
      tcpdump.kill('SIGINT')
      await closed
      if (!/^0 packets dropped by kernel/m.test(log)) throw new Error(`the capture is incomplete: ${log}`)
    },
  }
}
