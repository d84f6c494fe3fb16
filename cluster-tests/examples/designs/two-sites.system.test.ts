/** designs/two-sites.yaml on both sites: clients follow DNS to the second site while the first has no member. */
import { Resolver } from 'node:dns/promises'
import test from 'ava'
import { startExample, until } from '../example.ts'

const [seoulAddress, busanAddress] = ['127.32.74.1', '127.32.75.1']

async function resolveAt(server: string): Promise<string> {
  const resolver = new Resolver({ timeout: 500, tries: 1 })
  resolver.setServers([`${server}:5300`])
  return await resolver.resolve4('www.gslb.example.com').then(String, String)
}

const bothRespondWith = (address: string): Promise<void> =>
  until(`both sites respond with ${address}`, async () =>
    (await Promise.all([seoulAddress, busanAddress].map(resolveAt))).every((response) => response === address),
  )

test('both name servers send clients to the first site whose listener is healthy', async (t) => {
  t.timeout(150_000)
  const [seoul, busan] = await Promise.all([
    startExample(t, 'designs/two-sites'),
    startExample(t, 'designs/two-sites', {
      changes: {
        '\n  site: seoul': '\n  site: busan',
        '127.32.74.11': '127.32.75.11',
        '127.32.74.1, port': '127.32.75.1, port',
      },
    }),
  ])
  await t.notThrowsAsync(bothRespondWith(seoulAddress))
  await until('seoul serves', async () => (await seoul.request()).status === 200)

  await seoul.stopMember('web', 'web1')
  await t.notThrowsAsync(bothRespondWith(busanAddress))
  await until('busan serves', async () => (await busan.request()).status === 200)
})
