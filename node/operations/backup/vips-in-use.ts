/**
 * Finds out whether another machine responds on a document's VIPs, without claiming any: by ARP or neighbour discovery
 * on this node's networks, and by a TCP connection to a listener's port behind a router.
 */
import { connect } from 'node:net'
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import { networkInterfaces } from '../../../libc/last-known.ts'
import { macText } from '../../../vip/conflict/claims.ts'
import { Neighbours } from '../../../vip/conflict/neighbours.ts'
import { Addresses, interfaceFinder, type Link } from '../../../vip/kernel/addresses.ts'
import { parsedAddress } from '../../../vip/kernel/parsed-addresses.ts'
import { interfaceIndex, SyscallError } from '../../../vip/kernel/syscalls.ts'
import { inSlices } from '../../base/slices/slices.ts'
import { mapSteps } from '../../base/slices/steps.ts'
import type { ExpandedDocument, Vip } from '../../config/schema/document.ts'
import { vipListeners } from '../../config/schema/vip-listeners.ts'
import { isLoopback } from '../../config/values/address.ts'

const rounds = 4
const roundMs = 250
/** Long enough for one retransmitted SYN. */
const connectMs = 1500
const maxConnections = 128
/** Bounds the cost of a flood of claims. */
const maxReadsPerRound = 256

/** The addresses that responded. One is enough to decide, so the list may be incomplete. */
export async function vipsInUse(document: ExpandedDocument): Promise<string[]> {
  if (document.vips.length === 0) return []
  const { probed, claimed } = await probeNeighbours(document.vips)
  if (claimed.length > 0) return claimed
  const index = vipListeners(document)
  const others = document.vips.filter((vip) => !probed.has(vip))
  const targets = others.flatMap(({ name, address }) => {
    const listeners = index.of(name).filter(({ protocol }) => protocol !== 'udp')
    return listeners.slice(0, 2).map((listener) => ({ address, port: index.portOn(name, listener)! }))
  })
  const sample = targets.filter((_target, at) => at % Math.ceil(targets.length / maxConnections) === 0)
  const accepted = await Promise.all(sample.map(({ address, port }) => accepts(address, port)))
  return [...new Set(sample.filter((_target, at) => accepted[at]).map(({ address }) => address))]
}

async function probeNeighbours(vips: readonly Vip[]): Promise<{ probed: ReadonlySet<Vip>; claimed: string[] }> {
  const [probed, claimed] = [new Set<Vip>(), new Set<string>()]
  let neighbours: Neighbours | undefined
  try {
    const links = ownLinks()
    const targets = await onLink(vips, links)
    if (targets.length === 0) return { probed, claimed: [] }
    const addresses = new Set(targets.map(({ vip }) => parsedAddress(vip.address).canonical))
    const ownMacs = new Set(links.map(({ mac }) => macText(mac)))
    const sockets = (neighbours = new Neighbours())
    sockets.listen([...addresses])
    for (let round = 0; round < rounds && claimed.size === 0; round++) {
      await inSlices(mapSteps(targets, ({ vip, link }) => sockets.probe(vip.address, link) === '' && probed.add(vip)))
      await sleep(roundMs)
      for (let reads = 0; reads < maxReadsPerRound; reads++) {
        const claims = sockets.receiveClaims()
        if (claims.length === 0) break
        for (const { address, mac } of claims) if (addresses.has(address) && !ownMacs.has(mac)) claimed.add(address)
        await nextTurn()
      }
    }
  } catch (error) {
    // Without CAP_NET_RAW, connections probe all VIPs.
    if (!(error instanceof SyscallError)) throw error
  } finally {
    neighbours?.close()
  }
  return { probed, claimed: [...claimed] }
}

function ownLinks(): Link[] {
  const addresses = new Addresses()
  try {
    return addresses.links().filter(({ announces, running }) => announces && running)
  } finally {
    addresses.dispose()
  }
}

/** Without `detectDuplicates`, a router replies for every address, so a reply would prove nothing. */
async function onLink(vips: readonly Vip[], links: readonly Link[]): Promise<{ vip: Vip; link: Link }[]> {
  const find = interfaceFinder(networkInterfaces())
  const announced = vips.filter(({ mode, detectDuplicates }) => mode !== 'active-active' && detectDuplicates !== false)
  const steps = mapSteps(announced, (vip) => {
    // A spare machine may have other interface names than the original.
    const indexes = [vip.interface, find(vip.address)?.interface].map((name) => name && interfaceIndex(name))
    return links.filter(({ index }) => indexes.includes(index)).map((link) => ({ vip, link }))
  })
  return (await inSlices(steps)).flat()
}

/** A refusal does not count, because a firewall also sends one for an unused address. */
function accepts(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port })
    const end = (isAccepted: boolean): void => {
      clearTimeout(timer)
      socket.destroy()
      resolve(isAccepted)
    }
    // After a stall, timers run before the result of the connection is read.
    const timer = setTimeout(() => setImmediate(end, false), connectMs)
    socket.on('error', () => end(false))
    socket.on('connect', () => end(isLoopback(host) || socket.localAddress !== socket.remoteAddress))
  })
}
