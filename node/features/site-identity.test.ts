/**
 * Random renames, splits, joins and reorderings of site entries, applied as files. Real clients of a real proxy judge
 * each change: certificates, sessions, drains, connections and guards must stay as they were.
 */
import { generateKeyPairSync, hash } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { Agent, createServer, get } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as turn } from 'node:timers/promises'
import { connect, createSecureContext } from 'node:tls'
import test from 'ava'
import { inputCount } from '../../testing/input-count.ts'
import { freePort } from '../../testing/ports.ts'
import { TestNode } from '../api/testing/node.ts'
import { checkChange, planChange } from '../changes/plan.ts'
import { madeFrom } from '../changes/rebase.ts'
import { submitChange } from '../changes/submit.ts'
import { withValue } from '../config/operational/paths.ts'
import { validateInput } from '../config/typed.ts'
import { Budgets } from '../observe/budget/budget.ts'
import { BudgetGate } from '../observe/budget/gate.ts'
import { commandLevel } from '../state/level.ts'
import { persistenceNamesOf } from '../state/persistence-names.ts'
import { CertificateFeed } from '../traffic/certificates/feed.ts'
import { sealerOf } from '../traffic/certificates/seal.ts'
import { makeCertificate } from '../traffic/certificates/testing/chain.ts'
import { TestProxy } from '../traffic/proxy/testing/proxy.ts'
import { AcmeManager } from './acme/service/manager.ts'
import { failure } from './acme/service/protocol/failures.ts'
import { AcmeRecords } from './acme/service/records.ts'
import { reason } from './acme/testing/world.ts'

const seed = process.env['HAECHI_SEED'] ?? '1'
/** A sequence takes about a second, so the fast tier runs only a few. */
const sequenceCount = inputCount(200) < 200 ? inputCount(60) : 200
const changesPerSequence = 3
const actor = { name: 'olga', from: '', node: 'n1' }

const directory = mkdtempSync(join(tmpdir(), 'haechi-identity-'))
const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
writeFileSync(join(directory, 'ca.key'), privateKey.export({ type: 'pkcs8', format: 'pem' }))
const sealer = sealerOf(directory)
const node = new TestNode(directory)
node.applyMembership()
const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
await node.submit({ kind: 'raise-level', actor, to: commandLevel, support })
const running = await TestProxy.start(2)
const { proxy } = running
const [httpPort, httpsPort] = [await freePort(), await freePort()]

let sessionCount = 0
/** Each responds with its number, and starts a session unless the request has one of its own. */
const servers = await Promise.all(
  [0, 1, 2, 3, 4].map(async (number) => {
    const server = createServer(({ url, headers: { cookie = '' } }, response) => {
      const name = url === '/api' ? 'api' : 'sid'
      if (!cookie.includes(`${name}=${number}-`))
        response.setHeader('set-cookie', `${name}=${number}-${++sessionCount}`)
      response.end(String(number))
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return server
  }),
)
const serversAt = (...numbers) => numbers.map((number) => `127.0.0.1:${servers[number].address().port}`)

test.after.always(async () => {
  await running.stop()
  for (const server of servers) server.close().closeAllConnections()
  rmSync(directory, { recursive: true })
})

/** A CA that needs no challenge, and refuses the orders for `refusedHosts`. */
const ca = { orders: [], refusedHosts: new Set(), offsetMs: 0 }
const ok = async (value) => ({ ok: true, value })
const orderAt = (url, status) => ok({ url, status, authorizations: [], finalizeUrl: url, certificateUrl: url })
const client = {
  register: ({ keyPem }) => ok({ keyPem, url: 'account' }),
  newOrder: async (_account, hosts) =>
    hosts.some((host) => ca.refusedHosts.has(host))
      ? failure('rejected', reason('refused'))
      : orderAt(String(ca.orders.push(hosts)), 'ready'),
  order: (_account, url) => orderAt(url, 'ready'),
  finalize: (_account, { url }) => orderAt(url, 'valid'),
  async downloadChain(_account, _url, hosts, keyPem) {
    const { pem, certificate } = await makeCertificate(hosts[0], { names: hosts, forKeyPem: keyPem, days: 900 })
    const [notBeforeEpochMs, notAfterEpochMs] = [certificate.notBefore.getTime(), certificate.notAfter.getTime()]
    return ok({ chainPem: pem, notBeforeEpochMs, notAfterEpochMs })
  },
}
const acme = new AcmeManager({
  records: new AcmeRecords(() => node.state(), sealer),
  gate: new BudgetGate(new Budgets()),
  actor,
  log: () => undefined,
  submit: (submission) => node.submit(submission),
  leads: () => true,
  reports: () => [],
  nowEpochMs: () => Date.now() + ca.offsetMs,
  outside: { client: () => client, openSecret: (secret) => secret },
})
const feed = new CertificateFeed({
  sealer,
  nodeId: 'n1',
  log: () => undefined,
  submit: (submission) => node.submit(submission),
  use: (material) => proxy.setTlsMaterial(material),
})

async function runAcme() {
  // Past the backoff of earlier refusals.
  ca.offsetMs += 3600_000
  for (acme.tick(); !acme.isIdle; acme.tick()) while (!acme.isIdle) await turn()
  await feed.feed(node.state())
}

/** @returns why the change was refused, or nothing */
async function change(document, intent, check) {
  const request = { principal: { role: 'administrator' }, source: 'written', document, intent, form: 'whole' }
  const plan = await check(node, { ...request, ...madeFrom(node.state()) })
  if (!('next' in plan)) return [`refused: ${JSON.stringify(plan.hardEffects?.map(({ text }) => text) ?? plan)}`]
  const { outcome } = await submitChange(node, plan, { kind: 'config-apply', actor, comment: '' })
  const state = node.state()
  const { failures } = await proxy.apply(state.revision, state.active.effective, persistenceNamesOf(state))
  return outcome.code === 'ok' ? failures.map(({ error }) => error) : [outcome.detail]
}

/** @param check `checkChange` skips the review, for the steps that only prepare a sequence */
function applyFile(entries, check = planChange) {
  const sites = entries.map(({ name, hosts, settings }) => ({ name, hosts, ...settings }))
  const read = validateInput({ acme: { accounts: [{ name: 'main', agreeToTerms: true }] }, sites })
  if (!read.ok) throw new Error(JSON.stringify(read.problems))
  const intent = { kind: 'file', explicit: read.explicit, nowEpochMs: Date.now() }
  return change(read.document, intent, check)
}

class Random {
  #count = 0

  constructor(text) {
    this.text = text
  }

  below = (limit) => hash('sha256', `${this.text} ${this.#count++}`, 'buffer').readUInt32BE() % limit
  pick = (list) => list[this.below(list.length)]
  shuffled = (list) =>
    list
      .map((item) => [this.below(1000), item])
      .toSorted(([a], [b]) => a - b)
      .map(([, item]) => item)
}

const persistenceTypes = [
  () => ({ type: 'cookie' }),
  (cookieName) => ({ type: 'cookie', cookieName: `server-${cookieName}` }),
  (cookieName) => ({ type: 'prefix-cookie', cookieName }),
  (cookieName) => ({ type: 'app-cookie', cookieName }),
  () => ({ type: 'header', header: 'X-Key' }),
  () => ({ type: 'source' }),
]

/** Entries with the same settings can be joined. */
function settingsAt(address, random) {
  const persistence = random.pick(persistenceTypes)
  const api = { path: '/api', servers: serversAt(1, 2, 3), persistence: persistence('api') }
  return {
    certificate: 'auto',
    listen: [{ address, httpPort, httpsPort }],
    redirectToHttps: false,
    servers: serversAt(0, 1, 2),
    persistence: persistence('sid'),
    ...(random.below(2) === 0 && { canary: { servers: serversAt(3, 4), percent: 50 } }),
    paths: [{ path: '/admin', deny: true }, ...(random.below(2) === 0 ? [api] : [])],
  }
}

/** Each returns the next entries. `name` is free, and may be one that another entry has had. */
const operations = {
  rename: (entries, { entry, name }) => entries.map((one) => (one === entry ? { ...one, name } : one)),
  swap: (entries, { entry, other }) =>
    entries.map((one) => ({ ...one, name: one === entry ? other.name : one === other ? entry.name : one.name })),
  reorder: (entries, { random }) => random.shuffled(entries),
  split(entries, { random, name }) {
    const entry = entries.find(({ hosts }) => hosts.length > 1)
    if (entry === undefined) return entries
    const [hosts, at] = [random.shuffled(entry.hosts), 1 + random.below(entry.hosts.length - 1)]
    const parts = [
      { ...entry, hosts: hosts.slice(0, at) },
      { ...entry, name, hosts: hosts.slice(at) },
    ]
    return entries.flatMap((one) => (one === entry ? random.shuffled(parts) : one))
  },
  join(entries, { entry }) {
    const other = entries.find((one) => one !== entry && one.settings === entry.settings)
    const joined = { ...entry, hosts: [...entry.hosts, ...(other?.hosts ?? [])] }
    return entries.flatMap((one) => (one === entry ? joined : one === other ? [] : one))
  },
}

const secureContext = createSecureContext({ ca: [] })

async function hasCertificate({ host, address }) {
  const socket = connect({ host: address, port: httpsPort, servername: host, secureContext, rejectUnauthorized: false })
  const covers = () => socket.getPeerX509Certificate().checkHost(host) !== undefined
  const result = await once(socket, 'secureConnect').then(covers, () => false)
  socket.destroy()
  return result
}

let visitorCount = 0

/** A browser with an address of its own, which keeps its connections open. */
class Visitor {
  #agent
  #cookies = new Map()
  #sockets = new Map()
  reconnects = 0

  constructor() {
    this.address = `127.1.${++visitorCount >> 7}.${1 + (visitorCount & 127)}`
    this.#agent = new Agent({ keepAlive: true, localAddress: this.address })
  }

  /** @returns the number of the server, or else the status */
  async visit({ host, address }, path) {
    const jar = this.#cookies.getOrInsert(host, new Map())
    const cookie = [...jar].map((pair) => pair.join('=')).join('; ')
    const headers = { host, 'x-key': this.address, ...(cookie && { cookie }) }
    const [response] = await once(get({ host: address, port: httpPort, path, headers, agent: this.#agent }), 'response')
    if (this.#sockets.getOrInsert(address, response.socket) !== response.socket) this.reconnects++
    for (const line of response.headers['set-cookie'] ?? []) {
      const [, name, value] = /^([^=]+)=([^;]*)/.exec(line)
      if (line.includes('Max-Age=0')) jar.delete(name)
      else jar.set(name, value)
    }
    const body = (await response.toArray()).join('')
    return response.statusCode === 200 ? Number(body) : response.statusCode
  }

  leave() {
    this.#agent.destroy()
  }
}

const listenerNames = () =>
  node
    .state()
    .active.expanded.listeners.filter(({ address }) => address !== '127.0.0.3')
    .map(({ name, address, port }) => `${name} ${address}:${port}`)
    .toSorted()

/** @returns what went wrong, after the changes that led to it */
async function runSequence(number) {
  const random = new Random(`${seed} ${number}`)
  const [main, second] = ['127.0.0.1', '127.0.0.2'].map((address) => settingsAt(address, random))
  const names = [...'abcdefgh'].map((letter) => `s${number}${letter}`)
  const hostsOf = (letters) => [...letters].map((letter) => `${letter}.s${number}.test`)
  let entries = [
    { name: names[0], hosts: hostsOf('abc'), settings: main },
    { name: names[1], hosts: hostsOf('d'), settings: main },
    { name: names[2], hosts: hostsOf('ef'), settings: second },
  ]
  const sites = entries.flatMap(({ hosts, settings }) => hosts.map((host) => ({ host, ...settings.listen[0] })))
  const paths = (site) => ((site.address === '127.0.0.1' ? main : second).paths.length > 1 ? ['/', '/api'] : ['/'])
  ca.refusedHosts.clear()
  const faults = await applyFile(entries, checkChange)
  for (const { name } of node.state().certificates) await node.submit({ kind: 'certificate-remove', actor, name })
  await runAcme()

  const visitors = [new Visitor(), new Visitor(), new Visitor()]
  const sessions = []
  // In a random order, so that round robin gives a visitor different servers in different entries.
  const arrive = async (visitor, site) => {
    for (const path of paths(site)) sessions.push({ visitor, site, path, server: await visitor.visit(site, path) })
  }
  for (const [visitor, site] of random.shuffled(visitors.flatMap((one) => sites.map((it) => [one, it]))))
    await arrive(visitor, site)
  const drained = random.below(entries.length)
  const drainedHosts = entries[drained].hosts
  const drain = withValue(node.state().document, ['sites', drained, 'servers', 0, 'state'], 'drain')
  const read = validateInput(drain)
  faults.push(...(await change(read.document, { kind: 'edit', author: actor.name, sinceEpochMs: number }, checkChange)))
  const listeners = listenerNames()

  const judgeCertificates = async (when) => {
    for (const site of sites) if (!(await hasCertificate(site))) faults.push(`${site.host}: no certificate ${when}`)
  }
  const judgeClients = async (isLast) => {
    // A visitor may be idle through several changes.
    for (const { visitor, site, path, server } of random.shuffled(sessions).filter(() => isLast || random.below(2))) {
      const now = await visitor.visit(site, path)
      if (now !== server || now > 4) faults.push(`${site.host}${path}: moved from server ${server} to ${now}`)
    }
    for (const site of sites) {
      const status = await visitors[0].visit(site, '/admin')
      if (status !== 403) faults.push(`${site.host}/admin: ${status}`)
    }
    const late = new Visitor()
    visitors.push(late)
    for (const site of sites.filter(({ host }) => drainedHosts.includes(host))) {
      await arrive(late, site)
      const entry = entries.find(({ hosts }) => hosts.includes(site.host))
      const { health } = proxy.members().find(({ pool }) => pool === entry.name)
      const { server } = sessions.findLast(({ path }) => path === '/')
      if (health !== 'draining' || server === 0) faults.push(`${site.host}: the drain has ended`)
    }
    if (visitors.some(({ reconnects }) => reconnects > 0)) faults.push('a connection was closed')
    if (listenerNames().join() !== listeners.join()) faults.push(`listeners: ${listenerNames().join(', ')}`)
  }

  const history = []
  /** A site on another address, which is written above the others. */
  let added = []
  for (let step = 1; step <= changesPerSequence && faults.length === 0; step++) {
    const hostSets = () => entries.map(({ hosts }) => hosts.toSorted().join()).toSorted()
    const [former, orders, wasIssued] = [hostSets().join(' '), ca.orders.length, ca.refusedHosts.size === 0]
    for (let count = 1 + random.below(3); count > 0; count--) {
      const name = random.pick(names.filter((one) => !entries.some((entry) => entry.name === one)))
      const choice = { random, name, entry: random.pick(entries), other: random.pick(entries) }
      entries = random.pick([...Object.values(operations), operations.split, operations.join])(entries, choice)
    }
    const settings = { listen: [{ address: '127.0.0.3', httpPort }], servers: serversAt(4) }
    if (random.below(4) === 0) added = [{ name: 'new', hosts: ['new.test'], settings }]
    history.push([...added, ...entries].map(({ name, hosts }) => `${name}=${hosts.map((host) => host[0]).join('')}`))
    ca.refusedHosts = new Set(random.below(2) === 0 ? [random.pick(sites).host] : [])
    faults.push(...(await applyFile([...added, ...entries])))
    if (faults.length > 0) break
    await judgeCertificates('after the change')
    const { certificates } = node.state()
    await runAcme()
    if (certificates !== node.state().certificates) await judgeCertificates('after the orders')
    if (wasIssued && former === hostSets().join(' ') && ca.orders.length > orders) faults.push('a needless order')
    await judgeClients(step === changesPerSequence)
  }
  for (const visitor of visitors) visitor.leave()
  return faults.length === 0
    ? []
    : [`sequence ${number}, ${history.join(' then ')}: ${[...new Set(faults)].join('; ')}`]
}

test('renames, splits, joins and reorderings of sites change nothing for clients', async (t) => {
  t.timeout(600_000)
  const wrong = []
  for (let number = 0; number < sequenceCount; number++) wrong.push(...(await runSequence(number)))
  const score = `HAECHI_SEED=${seed}: ${wrong.length} of ${sequenceCount} sequences wrong`
  t.log(score)
  t.deepEqual(wrong.slice(0, 10), [], score)
})
