/** The end of a canary on a sticky site, judged by the servers that real visitors reach. */
import test from 'ava'
import { freePort } from '../../../testing/ports.ts'
import { followRenames, noNames } from '../../config/change/persistence-names.ts'
import { TestProxy } from '../../traffic/proxy/testing/proxy.ts'
import { setCanary } from './edit/canary.ts'
import { editSite } from './edit/edit.ts'
import { outcomeOf, valid } from './testing/drafts.ts'
import { startServer, visit } from './testing/visits.ts'
import { expandedOf } from '../../config/testing/revisions.ts'

const store = { certificates: [], hostsOf: () => undefined }
const servers = await Promise.all(Array.from({ length: 4 }, startServer))
const [old, next] = [servers.slice(0, 2), servers.slice(2)].map((pair) => pair.map(({ port }) => port))
const textsOf = (ports) => ports.map((port) => `127.0.0.1:${port}`)
test.after.always(() => Promise.all(servers.map((server) => server.close())))

async function startSite(t, persistence, isShared = false) {
  const proxy = await TestProxy.start(2, { replicate: () => undefined })
  t.teardown(() => proxy.stop())
  const listen = [{ address: '127.0.0.1', httpPort: await freePort() }]
  const site = (name, target) => ({ name, hosts: [`${name}.test`], listen, ...target })
  const common = { name: 'common', members: textsOf(old), persistence }
  let document = valid(
    isShared
      ? { pools: [common], sites: ['shop', 'blog'].map((name) => site(name, { pool: 'common' })) }
      : { sites: [site('shop', { servers: textsOf(old), persistence })] },
  )
  let [names, revision, visitorCount] = [noNames, 0, 0]
  const apply = async (changed) => {
    names = followRenames(expandedOf(document), expandedOf(changed), names)
    document = changed
    await proxy.proxy.apply(++revision, expandedOf(document), names)
  }
  await apply(document)
  const serverOf = async (visitor) =>
    Number((await visit(listen[0].httpPort, false, 'shop.test', ['/'], visitor))[0].reply.split(' ')[1])
  return {
    serverOf,
    change: (change) => apply(outcomeOf(document, 'shop.test', store, change).document),
    async newVisitors(count) {
      const visitors = []
      while (visitors.length < count) {
        const visitor = { address: `127.0.4.${++visitorCount}`, cookies: new Map() }
        visitors.push({ ...visitor, server: await serverOf(visitor) })
      }
      return visitors
    },
  }
}

for (const persistence of [{ type: 'cookie' }, { type: 'cookie', cookieName: 'server' }, { type: 'source' }])
  test.serial(`a finished canary ends no session with ${JSON.stringify(persistence)}`, async (t) => {
    const site = await startSite(t, persistence)
    const canary = (percent, finish) =>
      site.change((draft) => setCanary(draft, { servers: textsOf(next), percent, finish }))
    const visitors = await site.newVisitors(4)
    await canary(50)
    visitors.push(...(await site.newVisitors(12)))
    t.is(new Set(visitors.map(({ server }) => server)).size, 4)

    const unrelatedEdit = () => site.change((draft) => editSite(draft, { healthPath: '/up' }))
    for (const step of [() => canary(100), () => canary(100, true), unrelatedEdit]) {
      await step()
      // Twice in a row, which round robin cannot get right.
      for (const visitor of visitors.flatMap((one) => [one, one])) t.is(await site.serverOf(visitor), visitor.server)
      for (const { server } of await site.newVisitors(4)) t.true(next.includes(server))
    }

    await site.change((draft) => editSite(draft, { servers: textsOf(next), drain: '0s' }))
    for (const visitor of visitors) {
      const server = await site.serverOf(visitor)
      t.true(next.includes(visitor.server) ? server === visitor.server : next.includes(server))
    }
  })

test.serial('the visitors of a canary that is set to 0 leave it at once', async (t) => {
  const site = await startSite(t, { type: 'cookie' })
  await site.change((draft) => setCanary(draft, { servers: textsOf(next), percent: 100 }))
  const visitors = await site.newVisitors(2)
  await site.change((draft) => setCanary(draft, { servers: textsOf(next), percent: 0 }))
  for (const visitor of visitors) t.true(next.includes(visitor.server) && old.includes(await site.serverOf(visitor)))
})

for (const type of ['cookie', 'source'])
  test.serial(
    `a site that moves out of a shared pool keeps its ${type} sessions while the old servers drain`,
    async (t) => {
      const site = await startSite(t, { type }, true)
      const visitors = await site.newVisitors(4)
      await site.change((draft) => editSite(draft, { servers: textsOf(next) }))
      for (const visitor of visitors.flatMap((one) => [one, one])) t.is(await site.serverOf(visitor), visitor.server)
      for (const { server } of await site.newVisitors(4)) t.true(next.includes(server))
    },
  )
