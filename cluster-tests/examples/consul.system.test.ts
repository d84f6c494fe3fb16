/** Members from Consul with `haechi run`: by tag and health. */
import { consulProgram, startConsul } from '../interop/consul.ts'
import { testWith } from '../interop/programs.ts'
import { startWebServer } from '../interop/web-server.ts'
import { startExample, until } from './example.ts'

testWith(consulProgram)('consul: passing instances with the tag become members', async (t) => {
  const consul = await startConsul(t, '127.19.9.5')
  for (const [last, tag, Status] of [
    [13, 'v2', 'warning'],
    [12, 'v1', 'passing'],
    [11, 'v2', 'passing'],
  ] as const) {
    const Address = `127.19.9.${last}`
    await startWebServer(t, Address, 9001)
    await consul.register(Address, { Address, Port: 9001, Tags: [tag], Check: { TTL: '1h', Status } })
  }
  const example = await startExample(t, 'consul', { members: false })
  await until('the member is up', () => example.log().includes('member web/app@127.19.9.11:9001 is up'))
  const responses = await Promise.all(Array.from({ length: 6 }, () => example.request({ path: '/' })))
  t.deepEqual([...new Set(responses.map(({ text }) => text))], ['127.19.9.11:9001'])
})
