/** Members by DNS name: address records by a search domain, one drained address, and SRV records. */
import { startDnsmasq } from '../interop/dnsmasq.ts'
import { testWith } from '../interop/programs.ts'
import { startWebServer } from '../interop/web-server.ts'
import { startExample, until } from './example.ts'

testWith('dnsmasq')('dns: A and SRV records become members', async (t) => {
  const addresses = ['127.19.5.11', '127.19.5.12']
  await startDnsmasq(
    t,
    { 'app.internal': addresses },
    { address: '127.19.5.53', port: 5300, arguments: ['--srv-host=_http._tcp.api.internal,app.internal,9002'] },
  )
  for (const address of addresses) for (const port of [9001, 9002]) await startWebServer(t, address, port)
  const example = await startExample(t, 'dns', { members: false })
  const members = ['web/app@127.19.5.11', 'api/api@127.19.5.11:9002', 'api/api@127.19.5.12:9002']
  await until('the members are up', () => members.every((member) => example.log().includes(`member ${member} is up`)))
  const servers = async (path: string): Promise<string[]> => {
    const responses = await Promise.all(Array.from({ length: 6 }, () => example.request({ path })))
    return [...new Set(responses.map(({ text }) => text))].toSorted()
  }
  t.deepEqual(await servers('/'), ['127.19.5.11:9001'])
  t.deepEqual(await servers('/api'), ['127.19.5.11:9002', '127.19.5.12:9002'])
})
