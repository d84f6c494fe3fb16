/**
 * OIDC login through a rolling upgrade. Both nodes listen on one port, so the kernel gives each connection to either.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { startTestProvider, testClient } from '../../node/api/testing/provider.ts'
import { freePort } from '../../testing/ports.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { HttpBrowser } from '../e2e/http-browser.ts'
import { checkOut, currentCheckout, unavailableReason } from './checkout.ts'
import { loopbackAddress, Machine, until } from './machine.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core', 'host-network')

const commit = '637b7df6'

skipIf(test.serial, unavailableReason(commit) ?? '')(
  'sessions and logins work throughout a rolling upgrade',
  async (t) => {
    t.timeout(600_000)
    const scratch = mkdtempSync(join(tmpdir(), 'haechi-login-'))
    t.teardown(() => rmSync(scratch, { recursive: true, force: true }))
    const release = checkOut(commit, join(scratch, 'release'))
    const [address, port] = [loopbackAddress(), await freePort()]
    const origin = `http://${address}:${port}`
    const provider = await startTestProvider([`${origin}/.haechi/callback`], { refreshAfterS: 2, fullIdTokens: true })
    t.teardown(() => provider.close())
    provider.next = { sub: 'u1', claims: {} }
    const [first, second] = [new Machine(scratch, 'a', 'node'), new Machine(scratch, 'b', 'node')]
    t.teardown(async () => void (await Promise.all([first.stop(), second.stop()])))
    await first.create(release)
    await second.create(release, first)
    await until('two voters', async () => {
      const { nodes } = await first.call<ClusterOverview>('GET', '/status')
      return nodes.filter(({ voter, reachable }) => voter && reachable).length === 2
    })
    const sso = { name: 'sso', issuer: provider.issuer, clientId: testClient.id, clientSecret: testClient.secret }
    const routes = [{ name: 'all', respond: { status: 200, body: 'inside' } }]
    const listeners = [{ name: 'app', address, port, routes, auth: { provider: 'sso' } }]
    await first.call('PUT', '/config', { haechi: 1, authProviders: { oidc: [sso] }, listeners }, true)

    const browsers: HttpBrowser[] = []
    const statusesOf = async (browser: HttpBrowser): Promise<number[]> => {
      const responses = await Promise.all(Array.from({ length: 12 }, () => browser.get(origin, { accept: '*/*' })))
      return [...new Set(responses.map(({ status }) => status))]
    }
    const logInAndCheckAll = async (): Promise<void> => {
      for (const node of [first, second]) await node.call('GET', '/config?consistency=linearizable')
      await until('the listener serves', async () => (await statusesOf(new HttpBrowser())).join() === '401')
      for (let i = 0; i < 8; i++) {
        browsers.push(new HttpBrowser())
        t.is((await browsers.at(-1)!.open(origin)).body, 'inside')
      }
      for (const browser of browsers) t.deepEqual(await statusesOf(browser), [200])
    }
    await logInAndCheckAll()
    for (const node of [first, second]) {
      await node.stop()
      await node.start(currentCheckout)
      await logInAndCheckAll()
    }
    t.deepEqual(provider.refreshes, [])

    await until('the upgrade is finished', () =>
      first.cli(currentCheckout, 'upgrade', 'finish', '--yes').then(() => true),
    )
    await logInAndCheckAll()
    const count = provider.refreshes.length + 5
    while (provider.refreshes.length < count) t.deepEqual(await statusesOf(browsers.at(-1)!), [200])
    t.deepEqual([...new Set(provider.refreshes)], ['ok'])
  },
)
