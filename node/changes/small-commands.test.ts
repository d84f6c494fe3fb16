/** Commands for one object leave the work on the whole document to the node. */
import { channel } from 'node:diagnostics_channel'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { call, test, type World } from '../api/testing/api.ts'
import { commandsOn } from './testing/commands.ts'

const shop = { name: 'shop', hosts: ['shop.test'], servers: ['192.0.2.1:80'] }
const plain = (name: string, port: number, fields: object = {}) => ({
  name,
  address: '127.0.0.101',
  port,
  protocol: 'http',
  routes: [{ name: 'all', hosts: [`${name}.test`], respond: { status: 200 } }],
  ...fields,
})

const enableBans = async (world: World, body: object) =>
  call(world.api, 'POST', '/bans/enable', {
    body,
    token: await world.token('operator'),
    headers: { 'if-match': `"${world.node.state().revision}"` },
  })

test('turning bans on declares an implicit listener, and leaves the site in its entry', async (t) => {
  await commandsOn(t.context, { sites: [shop] })
  const { sites } = t.context.node.state().document
  t.like((await enableBans(t.context, {})).body, { changed: true })
  const stored = t.context.node.state().document
  t.like(stored.listeners, [{ name: 'http', port: 80, ban: { exempt: [] } }])
  t.deepEqual([stored.listeners[0].routes, stored.pools, stored.sites], [[], [], sites])
})

test('bans are turned on only for the named listener, and never for a disabled one', async (t) => {
  await commandsOn(t.context, { listeners: [plain('a', 81), plain('b', 82), plain('old', 83, { enabled: false })] })
  const withBans = () => t.context.node.state().document.listeners.flatMap(({ name, ban }) => (ban ? name : []))
  await enableBans(t.context, { listener: 'b' })
  t.deepEqual(withBans(), ['b'])
  await enableBans(t.context, {})
  t.deepEqual(withBans(), ['a', 'b'])
  t.like((await enableBans(t.context, { listener: 'old' })).body, { changed: false })
})

test('vip add moves the listeners on its address, and does not replace a VIP of the same name', async (t) => {
  const { cli } = await commandsOn(t.context, { listeners: [plain('a', 81), plain('b', 81, { address: '127.0.0.1' })] })
  t.regex((await cli('vip add 127.0.0.101 --name main')).text, /is the VIP main \(revision \d+\)\. Listeners: a\./)
  t.is((await cli('vip add 127.0.0.102 --name main')).code, 1)
  t.like(t.context.node.state().document, {
    vips: [{ name: 'main', address: '127.0.0.101' }],
    listeners: [{ vip: 'main' }, { address: '127.0.0.1' }],
  })
})

test('access-list put, vip add and route-test do not fetch the document', async (t) => {
  const { cli } = await commandsOn(t.context, {
    accessLists: [{ name: 'office', prefixes: ['10.0.0.0/8'] }],
    listeners: [plain('a', 81, { allow: ['office'] }), plain('b', 82)],
  })
  const paths: string[] = []
  const note = ({ request }) => void paths.push(request.url)
  const requests = channel('http.server.request.start')
  requests.subscribe(note)
  t.teardown(() => requests.unsubscribe(note))
  writeFileSync(join(t.context.directory, 'list'), '10.0.0.0/7\n')
  for (const line of ['access-list put office list --accept-effect all', 'vip add 127.0.0.103']) {
    const { code, text } = await cli(line)
    t.is(code, 0, text)
  }
  t.regex((await cli('route-test http://b.test:82/')).text, /^Listener: b\n/)
  t.true(paths.includes('/api/v1/access-lists/office/use'))
  t.deepEqual(
    paths.filter((path) => path.startsWith('/api/v1/config')),
    [],
  )
})
