/** A site that names some of a listener's addresses is served only there. */
import test from 'ava'
import { once } from 'node:events'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { freePort } from '../../../testing/ports.ts'
import { addressOf } from '../../api/routes/config/trial-request.ts'
import { monitoredAddress } from '../../config/schema/monitored-vip.ts'
import { TestProxy } from '../../traffic/proxy/testing/proxy.ts'
import { SiteDraft } from './edit/draft.ts'
import { editSite } from './edit/edit.ts'
import { settingsOf } from './edit/settings.ts'
import { outcomeOf, valid } from './testing/drafts.ts'
import { startServer } from './testing/visits.ts'
import { expandedOf, revisionOf } from '../../config/testing/revisions.ts'

const [outer, inner, third] = ['127.0.3.1', '127.0.3.2', '127.0.3.3']
const store = { certificates: [], hostsOf: () => undefined }
const port = await freePort()
const server = await startServer()
const proxy = await TestProxy.start()
test.after.always(() => Promise.all([proxy.stop(), server.close()]))

const siteOn = (name, ...addresses) => ({
  name,
  hosts: [`${name}.test`],
  listen: addresses.map((address) => ({ address, httpPort: port })),
  servers: [`127.0.0.1:${server.port}`],
})
const documentWith = (listener, admin = {}) => ({
  listeners: [{ name: 'web', port, ...listener }],
  sites: [siteOn('shop', outer, inner), { ...siteOn('admin', inner), ...admin }],
})

async function responseOf(address, host, path = '/', preamble = '') {
  const socket = connect(port, address)
  await once(socket, 'connect')
  socket.write(`${preamble}GET ${path} HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`)
  return text(socket)
}
const statusOf = async (...request) => Number((await responseOf(...request)).split(' ', 2)[1])

for (const listener of [{ addresses: [outer, inner] }, { address: '0.0.0.0' }])
  test.serial(`a site on one address gets 404 on the others of ${JSON.stringify(listener)}`, async (t) => {
    const paths = [{ path: '/api', servers: [`127.0.0.1:${server.port}`] }]
    await proxy.apply(valid(documentWith(listener, { paths, redirectFrom: ['old.test'] })))
    for (const [host, path, status] of [
      ['admin.test', '/', 200],
      ['ADMIN.test.', '/api/%78', 200],
      ['old.test', '/', 301],
    ])
      t.deepEqual([await statusOf(inner, host, path), await statusOf(outer, host, path)], [status, 404], host)
    t.deepEqual([await statusOf(inner, 'shop.test'), await statusOf(outer, 'shop.test')], [200, 200])
  })

test.serial("the 404 on another address does not show the site's error page", async (t) => {
  const errorPages = [{ statuses: [404], body: 'Ask the administrators' }]
  await proxy.apply(valid(documentWith({ address: '0.0.0.0' }, { errorPages })))
  const response = await responseOf(outer, 'admin.test')
  t.regex(response, /^HTTP\/1.1 404/)
  t.notRegex(response, /administrators/)
})

test.serial('a site that names no address, or the listener, is served on all addresses of the listener', async (t) => {
  for (const listen of [[{ httpPort: port }], [{ listener: 'web' }], [{ address: '0.0.0.0', httpPort: port }]]) {
    await proxy.apply(valid(documentWith({ address: '0.0.0.0' }, { listen })))
    t.deepEqual([await statusOf(inner, 'admin.test'), await statusOf(outer, 'admin.test')], [200, 200])
  }
})

test.serial('the address in a PROXY header does not count as the one that the client came to', async (t) => {
  await proxy.apply(valid(documentWith({ address: '0.0.0.0', proxyProtocol: 'accept' })))
  const naming = (address) => `PROXY TCP4 192.0.2.7 ${address} 40000 ${port}\r\n`
  t.is(await statusOf(outer, 'admin.test', '/', naming(inner)), 404)
  t.is(await statusOf(inner, 'admin.test', '/', naming(outer)), 200)
})

test('tests and monitors of a site connect to its own address', (t) => {
  for (const listener of [{ addresses: [outer, inner] }, { address: '0.0.0.0' }]) {
    const document = expandedOf(valid(documentWith(listener)))
    t.is(addressOf(document, document.listeners[0], 'admin.test'), inner)
    t.is(monitoredAddress(document, document.listeners[0], new URL(`http://admin.test:${port}/`)), inner)
  }
})

test('commands show, add and remove the addresses of a site on a shared listener, which stays as it is', (t) => {
  const edited = (document, body) => outcomeOf(document, 'admin.test', store, (draft) => editSite(draft, body)).document
  const shown = (document) =>
    settingsOf(SiteDraft.of(revisionOf(document), 'admin.test', store)).addresses.map(({ address }) => address)
  for (const listener of [{ addresses: [outer, inner, third] }, { address: '0.0.0.0' }]) {
    const before = valid(documentWith(listener))
    t.deepEqual(shown(before), [inner])
    const added = edited(before, { addAddress: { address: third } })
    t.deepEqual([shown(added), added.listeners], [[inner, third], before.listeners])
    t.deepEqual(edited(added, { removeAddress: third }), before)
    t.throws(() => edited(before, { removeAddress: outer }), { message: /site\.noAddress/ })
  }
})
