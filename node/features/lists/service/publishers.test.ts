/** How often the service asks a publisher. The tests step the clock, so they run one after the other. */
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import { mock } from 'node:test'
import test, { type ExecutionContext } from 'ava'
import { textOf } from '../../../../messages/message.ts'
import { skipIf, whyNoPrograms } from '../../../../vip/testing/prerequisites.ts'
import { graceMsOf, listsOf } from '../../../base/x509/crl.ts'
import { Budgets } from '../../../observe/budget/budget.ts'
import { copyOf } from '../../../state/list-copies.ts'
import { emptyRecords } from '../../../state/records.ts'
import { Openssl } from '../../../traffic/certificates/testing/openssl.ts'
import { TestAuthority } from '../../../traffic/proxy/testing/certificates.ts'
import { until } from '../../../traffic/proxy/testing/proxy.ts'
import { revocationCheckOf } from '../../../base/x509/revocation-check.ts'
import { ListService } from './service.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

const [v4, v6] = ['192.0.2.0/24', '2001:db8::/32']

/** A publisher, and a cluster whose leaders share one set of budgets. */
async function setUp(t: ExecutionContext, respond: (response: ServerResponse, path: string) => void) {
  const requests: string[] = []
  const server = createServer(({ url }, response) => {
    requests.push(url)
    respond(response, url)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  mock.timers.enable({ apis: ['Date'], now: Date.now() })
  t.teardown(() => {
    server.close()
    mock.timers.reset()
  })
  const [budgets, tables] = [new Budgets(), emptyRecords()]
  const state = {
    document: {},
    get active() {
      return revisionOf(this.document)
    },
    records: (table) => tables[table],
    certificate: () => undefined,
  }
  let index = 0
  const submit = async ({ writes = [], revocations }) => {
    if (revocations !== undefined) {
      const authority = { ...state.certificate(), revocations }
      state.certificate = () => authority
    }
    tables.lists.write(writes, ++index)
    return { ok: true, outcome: { code: 'ok' } }
  }
  const cluster = { isLeader: () => true, state: () => state, submit }
  const newLeader = () => new ListService({ cluster, services: { get: () => ({ budgets }) }, log: () => {} })
  let service = newLeader()
  const settle = async (): Promise<void> => {
    service.everySecond()
    if (budgets.running.size > 0) await until('the refresh', () => budgets.running.size === 0)
  }
  return {
    server,
    requests,
    state,
    url: `http://127.0.0.1:${server.address().port}`,
    changeLeader: () => void (service = newLeader()),
    contact: () => service.dependencies()[0].contact,
    items: () => state.document.listSources.map((source) => copyOf(source, state)?.items),
    apply(...listSources: object[]): Promise<void> {
      state.document = { listeners: [], listSources }
      return settle()
    },
    async pass(minutes: number): Promise<void> {
      for (let step = 0; step < minutes * 12; step++) {
        mock.timers.tick(5000)
        await settle()
      }
    },
  }
}

test.serial('bug: a second source, a corrected `select`, a rename and a new leader need no download', async (t) => {
  const site = await setUp(t, (response) => response.end(JSON.stringify({ four: [v4], six: [v6] })))
  const source = (accessList: string, select: string) => ({ accessList, select, urls: [site.url] })
  await site.apply(source('a', 'fuor'), source('b', 'six'))
  t.deepEqual(site.items(), [undefined, [v6]])
  await site.apply(source('a', 'four'), source('renamed', 'six'))
  t.deepEqual(site.items(), [[v4], [v6]])
  site.changeLeader()
  await site.pass(59)
  t.is(site.requests.length, 1)
  t.is(site.contact().lastFailure, undefined)
  await site.pass(2)
  t.is(site.requests.length, 2)
})

const failures: Record<string, [(response: ServerResponse) => void, minutes: number]> = {
  'refused content': [(response) => response.end('<html>'), 60],
  'an error status': [(response) => response.writeHead(503).end(), 60],
  'a reset after the request': [(response) => response.destroy(), 60],
  'a short Retry-After': [(response) => response.writeHead(429, { 'retry-after': '10' }).end(), 60],
  'a long Retry-After': [(response) => response.writeHead(429, { 'retry-after': '7200' }).end(), 120],
}
for (const [name, [respond, minutes]] of Object.entries(failures))
  test.serial(`bug: after ${name}, no leader asks for ${minutes} minutes`, async (t) => {
    const site = await setUp(t, respond)
    await site.apply({ accessList: 'a', urls: [site.url], refreshInterval: '6h' })
    await site.pass(10)
    t.true(site.contact().isFailing)
    site.changeLeader()
    await site.pass(minutes - 11)
    t.true(site.contact().isFailing)
    t.regex(textOf(site.contact().lastFailure.cause), /the next download is at/)
    t.is(site.requests.length, 1)
    await site.pass(2)
    t.is(site.requests.length, 2)
  })

test.serial('one failed response counts once, and a list with a copy raises a finding at the third', async (t) => {
  let body = v4
  const site = await setUp(t, (response) => response.end(body))
  await site.apply({ accessList: 'a', urls: [`${site.url}/1`, `${site.url}/2`] })
  site.changeLeader()
  body = '<html>'
  await site.pass(170)
  t.false(site.contact().isFailing)
  await site.pass(20)
  t.true(site.contact().isFailing)
  t.deepEqual(site.items(), [[v4]])
})

test.serial('a refused connection is retried soon, without a second request to the other URL', async (t) => {
  const site = await setUp(t, (response) => response.end(v4))
  const late = createServer((_request, response) => response.end(v6))
  await once(late.listen(0, '127.0.0.1'), 'listening')
  const { port } = late.address()
  await once(late.close(), 'close')
  await site.apply({ accessList: 'a', urls: [site.url, `http://127.0.0.1:${port}`] })
  t.true(site.contact().isFailing)
  await once(late.listen(port, '127.0.0.1'), 'listening')
  t.teardown(() => void late.close())
  await site.pass(0.25)
  t.deepEqual(site.items(), [[v4, v6]])
  t.is(site.requests.length, 1)
})

test.serial('bug: a failing CRL is requested at most once a minute, also if its authority is uploaded', async (t) => {
  const site = await setUp(t, (response) => response.writeHead(404).end())
  const { pem } = await TestAuthority.create('staff')
  for (let index = 1; index <= 10; index++) {
    const authority = { kind: 'authority', name: 'staff', certificates: pem, revocations: '', index }
    site.state.certificate = () => authority
    await site.apply({ authority: 'staff', urls: [site.url] })
    await site.pass(0.25)
  }
  t.is(site.requests.length, 3)
})

const withOpenssl = skipIf(test.serial, whyNoPrograms('openssl'))

async function withAuthority(t: ExecutionContext, certificates: string, published: () => string) {
  const site = await setUp(t, (response) => response.end(published()))
  const authority = { kind: 'authority', name: 'staff', certificates, revocations: '', index: 1 }
  Object.assign(site.state, { certificate: () => authority })
  await site.apply({ authority: 'staff', urls: [site.url] })
  return site
}

withOpenssl('bug: a CRL of 3 minutes that is published at its end is replaced within its grace period', async (t) => {
  const openssl = new Openssl(t)
  const root = openssl.authority('Root')
  const [startMs, lifetimeMs] = [Date.now() - 1000, 180_000]
  const time = (at: number): string => new Date(startMs + at * lifetimeMs).toISOString().replaceAll(/[-:T]|\.\d+/g, '')
  const lists = [0, 1, 2, 3].map((at) =>
    openssl.revocationList(root, [], ['-crl_lastupdate', time(at), '-crl_nextupdate', time(at + 1)]),
  )
  const site = await withAuthority(t, root.pem, () => lists[Math.floor((Date.now() - startMs) / lifetimeMs)]!)
  for (let step = 0; step < 120; step++) {
    await site.pass(1 / 12)
    const [list] = listsOf(site.state.certificate().revocations)
    t.true(Date.now() < list.nextUpdateEpochMs + graceMsOf(list), `step ${step}`)
  }
  t.true(site.requests.length <= 10, `${site.requests.length} requests`)
})

withOpenssl('bug: a delta CRL that is ahead of its full CRL adds revocations, and lifts none', async (t) => {
  const openssl = new Openssl(t)
  const root = openssl.authority('Root')
  const peers = ['ann', 'bob', 'cem', 'dan'].map((name) => openssl.leaf(name, { issuer: root }))
  const [, bob, cem, dan] = peers.map(({ serial }) => serial) as [string, string, string, string]
  const list = (number: number, revoked: string[], base?: number): string => {
    const delta = base === undefined ? [] : [`2.5.29.27=critical,ASN1:INTEGER:${base}`]
    return openssl.revocationList(root, revoked, openssl.listExtensions(`2.5.29.20=ASN1:INTEGER:${number}`, ...delta))
  }
  const stale = list(1, [])
  const steps: [published: string, admitted: string, stored: number, lacksFull: number | undefined][] = [
    [stale + list(6, [], 1), 'ann bob cem dan', 2, undefined],
    [stale + list(7, [bob], 1), 'ann cem dan', 2, undefined],
    [stale + list(9, [cem], 8), 'ann dan', 3, 8],
    [stale + list(11, [dan], 10), 'ann', 4, 10],
    [list(12, [bob, cem, dan]) + list(13, [], 12), 'ann', 2, undefined],
  ]
  let published = steps[0]![0]
  const site = await withAuthority(t, root.pem, () => published)
  await site.apply({ authority: 'staff', urls: [site.url], refreshInterval: '1m' })
  for (const [lists, admitted, stored, number] of steps) {
    published = lists
    await site.pass(6)
    const check = revocationCheckOf(site.state.certificate())!
    const accepted = peers.map(({ pem }) => new X509Certificate(pem)).filter((one) => check(one) === undefined)
    t.is(accepted.map(({ subject }) => subject.slice(3)).join(' '), admitted)
    t.is(listsOf(site.state.certificate().revocations).length, stored)
    t.is(site.contact().isFailing, number !== undefined)
    if (number !== undefined)
      t.regex(textOf(site.contact().lastFailure.cause), new RegExp(`full CRL number ${number} `))
  }
})
