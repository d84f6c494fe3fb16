/** Counts the broadcast and multicast frames from VIPs that reach the datacenter's gateway. Needs tcpdump. */
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { serviceEnvironment } from '../lab/cluster.ts'
import type { Lab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'

/** Starts the capture. The returned function ends it, and gives the most frames in any second, by the kernel's times. */
export async function captureAnnouncements(lab: Lab): Promise<() => Promise<number>> {
  // Conflict probes have no sender address, and the hosts' own addresses are lower than the VIPs.
  const filter =
    'ether multicast and ((arp and arp[16:2] >= 100) or (icmp6 and src net fd77::/64 and ip6[22:2] >= 0x100))'
  const options = '-i eth0 -n -q -tt -s 96 -B 16384'.split(' ')
  const tcpdump = lab.host('gateway').spawn(['tcpdump', ...options, filter], { env: serviceEnvironment() })
  const output = text(tcpdump.stdout!)
  const notes: string[] = []
  createInterface(tcpdump.stderr!).on('line', (line) => notes.push(line))
  await waitFor('tcpdump', () => notes.some((line) => line.startsWith('listening')) || notes.join(' '), {
    timeoutMs: 10_000,
  })
  return async () => {
    tcpdump.kill('SIGINT')
    const times = ((await output).match(/^\d+\.\d+/gm) ?? []).map(Number).sort((a, b) => a - b)
    let [first, peak] = [0, 0]
    for (const [last, time] of times.entries()) {
      while (time - times[first]! >= 1) first++
      peak = Math.max(peak, last - first + 1)
    }
    return peak
  }
}
