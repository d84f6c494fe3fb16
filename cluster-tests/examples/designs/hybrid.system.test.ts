/** designs/hybrid.yaml: the cloud member that DNS names gets traffic, over TLS, only while a local member is down. */
import { TestAuthority } from '../../../node/traffic/proxy/testing/certificates.ts'
import { startDnsmasq } from '../../interop/dnsmasq.ts'
import { testWith } from '../../interop/programs.ts'
import { startExample, until } from '../example.ts'
import { certificateDirectory } from '../tls.ts'
import { startSecureServer } from './secure-server.ts'

testWith('dnsmasq')('the cloud joins when a local member fails, and leaves when it recovers', async (t) => {
  const addresses = { local1: '127.32.72.11', local2: '127.32.72.12', cloud: '127.32.72.21' }
  await startDnsmasq(t, { 'shop.cloud.internal': [addresses.cloud] }, { address: '127.32.72.53', port: 5300 })
  const authority = await TestAuthority.create('backend')
  const { chain, key } = await authority.issue('shop', ['shop.internal'])
  let failing = ''
  for (const [name, address] of Object.entries(addresses))
    await startSecureServer(t, address, { cert: chain, key }, (request, response) => {
      response.statusCode = name === failing && request.url === '/health' ? 503 : 200
      response.end(name)
    })
  const example = await startExample(t, 'designs/hybrid', {
    members: false,
    changes: { 'fall: 3': 'fall: 1', 'interval: 1s': 'interval: 200ms' },
    arguments: ['--certificates', certificateDirectory(t, { 'backend.ca.pem': authority.pem })],
  })
  const servedBy = (names: string): Promise<void> =>
    until(`${names} serve`, async () => {
      const responses = await Promise.all(Array.from({ length: 6 }, () => example.request()))
      return [...new Set(responses.map(({ text }) => text))].toSorted().join() === names
    })

  await until('the cloud member is up', () => example.log().includes(`member shop/cloud@${addresses.cloud} is up`))
  await t.notThrowsAsync(servedBy('local1,local2'))
  failing = 'local2'
  await t.notThrowsAsync(servedBy('cloud,local1'))
  failing = ''
  await t.notThrowsAsync(servedBy('local1,local2'))
})
