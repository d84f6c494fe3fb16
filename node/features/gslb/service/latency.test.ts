/** The latency policy from end to end. Only the kernel's measurements and the clock of the rounds are replaced. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { mock } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import test, { type ExecutionContext } from 'ava'
import { decode, encode, type OptAnswer } from 'dns-packet'
import { freePorts } from '../../../../testing/ports.ts'
import { prefixOf } from './sites/client-prefix.ts'
import { testSecret, testZone, validDocument } from '../testing/documents.ts'
import { siteService } from '../testing/service.ts'
import { until } from '../../../../testing/until.ts'
import { effectiveOf } from '../../../config/testing/revisions.ts'

mock.timers.enable({ apis: ['setInterval'] })

const addresses = { seoul: '127.32.92.1', oslo: '127.32.92.2' }
const [korean, norwegian, unmeasured] = ['192.0.2.0', '198.51.100.0', '203.0.113.0']
const dnsPort = await freePorts(3)
const [reportPort, webPort] = [dnsPort + 1, dnsPort + 2]

/** Only Seoul serves DNS. @param rttsMs by client network, as the site measures them on its listener */
async function startSite(t: ExecutionContext, site: keyof typeof addresses, rttsMs: Record<string, number>) {
  const address = addresses[site]
  const all = Object.entries(addresses)
  const targets = all.map(([name, at]) => ({ address: at, site: name, listener: 'web' }))
  const document = validDocument({
    pools: [{ name: 'web', members: [{ name: 'm', address: '192.0.2.9', port: 80 }] }],
    listeners: [
      { name: 'web', address, port: webPort, pool: 'web' },
      ...(site === 'seoul' ? [{ name: 'dns', address, port: dnsPort, protocol: 'dns' }] : []),
    ],
    gslb: {
      site,
      secret: testSecret,
      sites: all.map(([name, at]) => ({ name, addresses: [at], port: reportPort })),
      zones: [{ ...testZone, names: [{ name: 'www', policy: 'latency', targets }] }],
    },
  })
  const sample = async (port: number) =>
    new Map(Object.entries(port === webPort ? rttsMs : {}).map(([ip, ms]) => [prefixOf(ip.split('.').map(Number)), ms]))
  const report = {
    id: site,
    listeners: [{ name: 'web', connections: 0, error: '' }],
    members: [{ pool: 'web', health: 'up' }],
  }
  const service = siteService(site, () => [report], sample)
  t.teardown(() => service.stop())
  service.configure(effectiveOf(document))
  await service.listen(document)
  return { service, document }
}

/** Enough rounds for the average to follow twenty measurements, and for the sites' tables to be joined. */
async function runRounds(): Promise<void> {
  for (let round = 0; round < 30; round++) {
    mock.timers.tick(1000)
    await nextTurn()
  }
}

async function addressFor(ip: string): Promise<string> {
  const socket = createSocket('udp4')
  const subnet = { type: 'OPT', name: '.', options: [{ code: 8, ip, sourcePrefixLength: 24 }] } as OptAnswer
  const query = encode({ questions: [{ type: 'A', name: 'www.example.test' }], additionals: [subnet] })
  socket.send(query, dnsPort, addresses.seoul)
  const [response] = (await once(socket, 'message')) as [Buffer]
  socket.close()
  return decode(response)
    .answers!.map((record) => (record.type === 'A' ? record.data : ''))
    .join()
}

test('round-trip times that another site measures and reports decide the DNS response', async (t) => {
  const { seoul, oslo } = addresses
  await startSite(t, 'oslo', { [korean]: 250, [norwegian]: 8 })
  await runRounds()
  const measuredInSeoul = { [korean]: 5, [norwegian]: 240 }
  const { service, document } = await startSite(t, 'seoul', measuredInSeoul)
  const responses = async (): Promise<string[]> => {
    // Oslo's first report has all its measurements.
    await until('all targets are up', () => service.targets().every(({ status }) => status === 'up'))
    await runRounds()
    // Publishes the state, and resolves after the server's thread has received it.
    await service.listen(document)
    return await Promise.all([korean, norwegian, unmeasured].map(addressFor))
  }
  t.deepEqual(await responses(), [seoul, oslo, seoul])

  measuredInSeoul[korean] = 400
  measuredInSeoul[norwegian] = 2
  t.deepEqual(await responses(), [oslo, seoul, seoul])
})
