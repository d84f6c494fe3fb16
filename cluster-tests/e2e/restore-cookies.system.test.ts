import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import test from 'ava'
import { untilWith } from '../../testing/until.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const until = untilWith({ everyMs: 50, retriesErrors: true })
const host = '127.61.4.1'

async function visit(cookie = '') {
  const response = await fetch(`http://${host}:18080/`, { headers: { cookie, connection: 'close' } })
  const member = await response.text()
  return response.ok && { member, cookie: response.headers.get('set-cookie')?.split(';')[0] }
}

test('persistence cookies stay valid after a restore into a new cluster, and after its restart', async (t) => {
  const members = []
  for (const name of ['a', 'b', 'c']) {
    const server = createServer((_request, response) => response.end(name)).listen(0, host)
    await once(server, 'listening')
    t.teardown(() => server.close())
    members.push({ name, address: host, port: server.address().port })
  }
  const [lost, fresh] = [0, 1].map(() => new LoopbackCluster(host, ['node1']))
  t.teardown(() => Promise.all([lost.destroy(), fresh.destroy()]))
  const [config, passphrase, backup] = ['config.json', 'passphrase', 'backup'].map((name) => join(lost.directory, name))
  const pools = [{ name: 'web', members, persistence: { type: 'cookie' } }]
  writeFileSync(
    config,
    JSON.stringify({ haechi: 1, pools, listeners: [{ name: 'web', address: host, port: 18_080, pool: 'web' }] }),
  )
  writeFileSync(passphrase, 'a passphrase of some length')
  const run = async (cluster, ...args) => {
    await cluster.until('node1', 'it has a configuration', ({ revision }) => revision > 0)
    const { code, output } = await cluster.haechi('node1', ...args)
    t.is(code, 0, output)
  }

  await lost.create()
  await run(lost, 'config', 'apply', '-f', config, '--yes')
  const { member, cookie } = await until('the site is served', () => visit())
  await run(lost, 'backup', backup, '--passphrase-file', passphrase)
  await lost.kill('node1')

  const expectSameMember = async () => {
    await until('the member serves', async () => (await visit()).member === member)
    for (let count = 0; count < 20; count++) t.deepEqual(await visit(cookie), { member, cookie: undefined })
  }
  await fresh.create()
  await run(fresh, 'restore', backup, '--passphrase-file', passphrase, '--yes')
  await expectSameMember()
  await fresh.kill('node1')
  await fresh.start('node1')
  await expectSameMember()
})
