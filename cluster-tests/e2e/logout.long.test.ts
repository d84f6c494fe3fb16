/** A logout without a refresh token, on a real cluster and through a restart of all its nodes. */
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { createServer, get, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import test from 'ava'
import { CookieJar } from '../../node/features/login/testing/cookie-jar.ts'
import { sessionName } from '../../node/features/login/testing/login-node.ts'
import { ScriptedProvider } from '../../node/features/login/testing/scripted-provider.ts'
import { apply, until } from '../interop/snmp.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const host = '127.63.7.1'

/** On a connection of its own, which any worker of either node may get. */
async function visit(jar: CookieJar, path: string): Promise<IncomingMessage> {
  const headers = { accept: 'text/html', cookie: jar.header }
  const [response] = (await once(get({ host, port: 8080, path, headers, agent: false }), 'response')) as [
    IncomingMessage,
  ]
  jar.store(response.resume().headers['set-cookie'] ?? [])
  return response
}

async function statuses(jar: CookieJar): Promise<string> {
  const responses = await Promise.all(Array.from({ length: 24 }, () => visit(jar.copy(), '/').catch(() => undefined)))
  return [...new Set(responses.map((response) => response?.statusCode))].join()
}

/** No API shows the records of logouts. */
function hasStored(directory: string, text: string): boolean {
  return readdirSync(directory, { recursive: true, withFileTypes: true }).some(
    (entry) => entry.isFile() && readFileSync(join(entry.parentPath, entry.name)).includes(text),
  )
}

test('a copy of the cookie is refused after a logout, also when all nodes have restarted', async (t) => {
  t.timeout(300_000)
  const provider = new ScriptedProvider()
  await provider.start()
  t.teardown(() => provider.close())
  const member = createServer((_request, response) => response.end())
  await once(member.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void member.close().closeAllConnections())
  const cluster = new LoopbackCluster(host, undefined, { workers: 2 })
  t.teardown(() => cluster.destroy())
  await cluster.create()
  const members = [{ name: 'app', address: '127.0.0.1', port: (member.address() as AddressInfo).port }]
  await apply(cluster, 'node1', {
    authProviders: { oidc: [{ name: 'sso', issuer: provider.issuer, clientId: 'app' }] },
    pools: [{ name: 'app', members, healthCheck: { type: 'none' } }],
    listeners: [{ name: 'app', address: host, port: 8080, pool: 'app', auth: { provider: 'sso' } }],
  })
  const isApplied = (): Promise<unknown> =>
    cluster.until('node1', 'all nodes have applied it', ({ nodes, revision }) =>
      nodes.every((node) => node.id === 'witness' || node.report?.revisionInForce === revision),
    )
  await isApplied()
  const [leaving, staying] = [new CookieJar(), new CookieJar()]
  for (const jar of [leaving, staying]) await visit(jar, provider.authorize((await visit(jar, '/')).headers.location!))
  const copy = leaving.copy()
  t.is(await statuses(copy), '200')

  await visit(leaving, '/.haechi/logout')
  await until('every worker refuses the copy', async () => (await statuses(copy)) === '302')
  const id = copy.cookies.get(sessionName)!.slice(-16)
  await until('both nodes have stored the logout', () =>
    ['node1', 'node2'].every((node) => hasStored(join(cluster.directory, node), id)),
  )
  await cluster.stopAll()
  await Promise.all(['node1', 'node2', 'witness'].map((node) => cluster.start(node)))
  await isApplied()
  t.deepEqual([await statuses(copy), await statuses(staying)], ['302', '200'])
})
