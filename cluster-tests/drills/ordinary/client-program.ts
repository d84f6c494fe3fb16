/** All clients of one lab, and the probe of who claims the VIP. Runs on the host `client`. */
import { ClaimProbe } from '../../../node/operations/drills/claim-probe.ts'
import { LongConnection } from './connections.ts'
import type { BreakRecord, ClientCommand, ConnectionType, Records } from './records.ts'
import { serveCommands } from './remote.ts'
import { clientAddresses, vip, type Site, type Software } from './sites.ts'
import { Traffic } from './traffic.ts'

/** Before an event, a site has at least this many connections of each type, and one of them is new. */
const leastConnections: number = 3
const connectionTypes: Record<Software, readonly ConnectionType[]> = {
  app: ['websocket', 'download'],
  database: ['database'],
  gunicorn: [],
  apache: [],
}

const probe = new ClaimProbe({ vip, interface: 'eth0', mac: '02:00:00:77:00:fe', maxSamples: 1_000_000 })
const breaks: BreakRecord[] = []
let connections: LongConnection[] = []
let traffic: Traffic[] = []

function openConnections(site: Site): void {
  connections = connections.filter(({ isOpen }) => isOpen)
  for (const type of connectionTypes[site.software]) {
    let count = connections.filter((other) => other.site.name === site.name && other.type === type).length
    do {
      const address = clientAddresses[connections.length % clientAddresses.length]!
      connections.push(new LongConnection(site, type, address, (record) => breaks.push(record)))
    } while (++count < leastConnections)
  }
}

serveCommands(async (command: ClientCommand): Promise<Records | undefined> => {
  await probe.ready()
  if (command.type === 'start') {
    for (const site of command.events.flatMap((event) => event.sites)) openConnections(site)
    traffic = command.events.map((event) => new Traffic(event))
    return undefined
  }
  const requests = (await Promise.all(traffic.splice(0).map((one) => one.stop()))).flat()
  if (command.closesConnections) for (const connection of connections) connection.close()
  return { requests, breaks: breaks.splice(0), claims: (await probe.take(false)).samples }
})
