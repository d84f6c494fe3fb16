/** Proxied port ranges at their limits, on each transport. */
import { createSocket, type Socket } from 'node:dgram'
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import test from 'ava'
import { portLimits } from '../../../config/schema/layer4.ts'
import { descriptorLimits, idleLimit, softLimit } from '../shared/descriptors.ts'
import { skipIf } from '../testing/prerequisites.ts'
import { Backend, Client, TestProxy, until } from '../testing/proxy.ts'

const address = '127.15.66.1'
const descriptorsPerWorker = 20_000
const workers = softLimit() >= 2 * descriptorsPerWorker ? 2 : 1
const withDescriptors = skipIf(test.serial, softLimit() < descriptorsPerWorker ? 'needs 20,000 file descriptors' : '')
const ranges = [
  { name: 'large', port: 10_000, portEnd: 9999 + portLimits.range },
  { name: 'rest', port: 10_000 + portLimits.range, portEnd: 9999 + portLimits.ranges },
]

async function exchange(protocol: string, port: number): Promise<string> {
  const client = protocol === 'tcp' ? new Client(port, address) : createSocket('udp4')
  if (client instanceof Client) client.send('ping')
  else client.send('ping', port, address)
  const [data] = await (client instanceof Client ? once(client.socket, 'data') : once(client, 'message'))
  client.close()
  return String(data)
}

for (const transport of ['net', 'auto'] as const) {
  for (const protocol of ['tcp', 'udp']) {
    withDescriptors(`${transport}: the most ${protocol} ports are served, and released again`, async (t) => {
      const backend = await Backend.start((socket, data) => socket.write(data))
      const echo: Socket = createSocket('udp4', (data, { port }) => echo.send(data, port, '127.0.0.1'))
      await once(echo.bind(0, '127.0.0.1'), 'listening')
      const proxy = await TestProxy.start(workers, { transport })
      t.teardown(() => Promise.all([proxy.stop(), backend.close(), echo.close()]))
      const document = proxy.document([protocol === 'tcp' ? backend.port : echo.address().port]) as object
      const startedMs = performance.now()
      await proxy.apply({
        ...document,
        listeners: ranges.map((range) => ({ ...range, address, protocol, pool: 'web' })),
      })
      t.log(`opened in ${Math.round(performance.now() - startedMs)} ms`)
      t.deepEqual(
        proxy.proxy.listeners().flatMap(({ error }) => error || []),
        [],
      )
      for (let port = 10_099; port <= ranges[1]!.portEnd; port += 100) t.is(await exchange(protocol, port), 'ping')
      const removedMs = performance.now()
      await proxy.apply({ ...document, listeners: [] })
      await until('the sockets are closed', () => readdirSync('/proc/self/fd').length < 1000)
      t.log(`closed in ${Math.round(performance.now() - removedMs)} ms`)
      t.is(proxy.failedReason, '')
    })
  }
}

test.serial('a range that lacks descriptors reports its ports, and leaves enough for clients', async (t) => {
  const backend = await Backend.start((socket, data) => socket.write(data))
  const proxy = await TestProxy.start(2)
  t.teardown(() => Promise.all([proxy.stop(), backend.close()]))
  proxy.proxy.reserveDescriptors(idleLimit(descriptorLimits(softLimit(), 2)) - 100)
  await proxy.apply(proxy.document([backend.port], { listener: { ...ranges[0], address, protocol: 'tcp' } }))
  t.regex(proxy.proxy.listeners()[0]!.error ?? '', /too few file descriptors/)
  t.is(await exchange('tcp', 10_000), 'ping')
})

for (const [what, before] of Object.entries({
  'other ports': { port: 11_000, portEnd: 11_199 },
  'another address': { address: '127.15.66.2' },
})) {
  test.serial(`a range moves to ${what} although descriptors suffice for only one copy of it`, async (t) => {
    const backend = await Backend.start((socket, data) => socket.write(data))
    const proxy = await TestProxy.start(2)
    t.teardown(() => Promise.all([proxy.stop(), backend.close()]))
    proxy.proxy.reserveDescriptors(idleLimit(descriptorLimits(softLimit(), 2)) - 450)
    const after = { address, port: 10_000, portEnd: 10_199, protocol: 'tcp' }
    for (const listener of [{ ...after, ...before }, after]) {
      await proxy.apply(proxy.document([backend.port], { listener }))
      t.falsy(proxy.proxy.listeners()[0]!.error)
    }
    t.is(await exchange('tcp', after.portEnd), 'ping')
  })
}
