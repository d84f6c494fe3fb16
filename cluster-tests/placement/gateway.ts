/** How the datacenter's gateway learns that a VIP has moved, and its uplink to the service LAN. */
import type { Lab } from '../lab/lab.ts'
import { filterFrames } from '../lab/network.ts'
import type { Learning } from './draw.ts'
import { runScript } from './script.ts'

const cacheSeconds = 1200
const linuxDefaults = { reachableSeconds: 30, firstProbeSeconds: 5 }

/** Sets both address families, and empties the caches. */
export async function setLearning(lab: Lab, learning: Learning): Promise<void> {
  // Linux verifies an entry that it learned unasked after `delay_first_probe_time`, which would end an outage early.
  const { reachableSeconds, firstProbeSeconds } =
    learning === 'short-cache' ? linuxDefaults : { reachableSeconds: cacheSeconds, firstProbeSeconds: cacheSeconds }
  const isIgnoring = learning === 'requests-only'
  await runScript(
    lab.host('gateway'),
    `cd /proc/sys/net
    for family in ipv4 ipv6; do
      echo ${reachableSeconds * 1000} > $family/neigh/eth0/base_reachable_time_ms
      echo ${firstProbeSeconds} > $family/neigh/eth0/delay_first_probe_time
    done
    echo ${Number(isIgnoring)} > ipv4/conf/eth0/drop_gratuitous_arp
    ip neighbour flush all`,
  )
  // Before Linux 5.19, `drop_unsolicited_na` drops solicited advertisements too. 0x40 is the S flag of RFC 4861 §4.4.
  const unsolicited = 'oifname "gateway" icmpv6 type nd-neighbor-advert @th,32,8 & 0x40 == 0 drop'
  await filterFrames(lab.plan, 'learning', isIgnoring ? [unsolicited] : [])
}

/** Blocks the gateway's switch port as spanning tree does. Its link stays up, so the gateway keeps its caches. */
export async function setUplink(lab: Lab, state: 'blocking' | 'forwarding'): Promise<void> {
  const rules = ['iifname "gateway" drop', 'oifname "gateway" drop']
  await filterFrames(lab.plan, 'uplink', state === 'blocking' ? rules : [])
}
