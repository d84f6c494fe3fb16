/** All clients of one lab, and the probe of who claims the VIP. Runs on the host `client`. */
import { ClaimProbe } from '../../../node/operations/drills/claim-probe.ts'
import { LongConnection, type LongType } from './connections.ts'
import { GreedyPool } from './greedy-pool.ts'
import type { BreakRecord, ClientCommand, Records, RequestRecord } from './records.ts'
import { serveCommands } from './remote.ts'
import { clientAddresses, vip, type Site, type Software } from './sites.ts'
import { smallMtuAddress } from './small-mtu.ts'
import { Traffic } from './traffic.ts'

/** Before an event, a site has at least this many connections of each type, and one of them is new. */
const leastConnections: number = 3
const connectionTypes: Record<Software, readonly LongType[]> = {
  app: ['websocket', 'download'],
  database: ['database'],
  gunicorn: [],
  apache: [],
}

const probe = new ClaimProbe({ vip, interface: 'eth0', mac: '02:00:00:77:00:fe', maxSamples: 1_000_000 })
const requests: RequestRecord[] = []
const breaks: BreakRecord[] = []
const onBreak = (record: BreakRecord): void => void breaks.push(record)
const pools = new Map<string, GreedyPool>()
let connections: LongConnection[] = []
let smallMtuCount: number = 0
let traffic: Traffic[] = []

function openConnections(site: Site): void {
  if (site.limit !== undefined) {
    if (!pools.has(site.name)) pools.set(site.name, new GreedyPool(site, site.limit, onBreak))
    return
  }
  connections = connections.filter(({ isOpen }) => isOpen)
  for (const type of connectionTypes[site.software]) {
    let count = connections.filter((other) => other.site.name === site.name && other.type === type).length
    do {
      const address = clientAddresses[connections.length % clientAddresses.length]!
      connections.push(new LongConnection(site, type, address, onBreak))
    } while (++count < leastConnections)
  }
  if (site.software === 'database')
    connections.push(new LongConnection(site, 'small-mtu', smallMtuAddress(smallMtuCount++), onBreak))
}

async function stop(closesConnections: boolean): Promise<void> {
  await Promise.all(traffic.splice(0).map((one) => one.stop()))
  if (!closesConnections) return
  for (const one of [...connections, ...pools.values()]) one.close()
  pools.clear()
}

serveCommands(async (command: ClientCommand): Promise<Records> => {
  await probe.ready()
  switch (command.type) {
    case 'open':
      for (const site of command.sites) openConnections(site)
      break
    case 'start':
      traffic = command.events.map((event) => new Traffic(event, (record) => requests.push(record)))
      break
    case 'enlarge':
      for (const connection of connections) connection.enlarge()
      break
    case 'close':
      for (const connection of connections) if (command.endpoints.includes(connection.endpoint)) connection.close()
      break
    case 'stop':
      await stop(command.closesConnections)
  }
  const claims = (await probe.take(false)).samples
  return { requests: requests.splice(0), breaks: breaks.splice(0), claims }
})
