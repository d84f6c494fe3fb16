/** Incremental updates, from a document through the compiler and the edits to a worker's routes. */
import assert from 'node:assert/strict'
import test from 'ava'
import * as fc from 'fast-check'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { validateDocument } from '../../../config/validate.ts'
import { atOnce } from '../../../base/slices/steps.ts'
import { releaseDeparted } from '../control/departed-slots.ts'
import { KeptFilterMemory } from '../control/filter-memory.ts'
import { PoolSet } from '../pool/pool-set.ts'
import { PoolRuntime } from '../pool/pool.ts'
import { compileTable, TableCompiler } from '../route/compiler.ts'
import type { FilterMemory } from '../route/filter-plan.ts'
import { editBatches, type TableEdit } from '../route/table-edits.ts'
import type { RouteTable } from '../route/table.ts'
import { buildAddressSet } from '../shared/address-set.ts'
import { NamedSlots, type SlotUse } from '../shared/slots.ts'
import { FakeProxy } from '../testing/fake-transport.ts'
import { WorkerTable } from './worker-table.ts'

const idle: SlotUse = { idle: () => true, renew: () => undefined }
const range = (length: number): number[] => Array.from({ length }, (_, index) => index)

/** The main thread's part and one worker that serves the first listener. */
class Pipeline {
  readonly proxy = FakeProxy.with(1)
  readonly slots: NamedSlots
  readonly worker = new WorkerTable(
    this.proxy.runtime.rules,
    new PoolSet((plan, before) => {
      this.poolsBuilt++
      return new PoolRuntime(plan, this.proxy.shared, before)
    }),
  )
  table: RouteTable = { revision: 0, listeners: [], pools: [] }
  poolsBuilt = 0
  readonly #compiler: TableCompiler

  constructor(slots: number, memory: FilterMemory = new KeptFilterMemory()) {
    this.slots = new NamedSlots(
      { listeners: 2, routes: 2 * slots, pools: slots, members: 3 * slots },
      { listeners: idle, routes: idle, pools: idle, members: idle },
    )
    for (const slot of range(3 * slots)) this.proxy.shared.setHealth(slot, 'up')
    this.#compiler = new TableCompiler(this.slots, memory)
  }

  /** @returns the batches that the worker got */
  apply(document: ConfigurationDocument): TableEdit[][] {
    const { table } = atOnce(this.#compiler.compile(1, document))
    const batches = [...editBatches(this.table, table)]
    atOnce(releaseDeparted(this.slots, this.table, table, new Set()))
    this.table = table
    for (const batch of batches) this.worker.stage(structuredClone(batch))
    atOnce(this.worker.commit())
    this.proxy.runtime.sites = this.worker.siteIndex
    this.proxy.listener.update(this.worker.listeners[0]!, this.worker.pools)
    return batches
  }
}

function validated(input: object): ConfigurationDocument {
  const checked = validateDocument({ haechi: 1, ...input })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return checked.document
}

/** Replaces each part by an equal one that was seen before, as the configuration store does. */
function interned<Value>(value: Value, seen: Map<string, unknown>): Value {
  if (typeof value !== 'object' || value === null) return value
  const key = JSON.stringify(value)
  if (!seen.has(key)) {
    const parts = Object.entries(value).map(([name, part]) => [name, interned<unknown>(part, seen)])
    seen.set(key, Array.isArray(value) ? parts.map(([, part]) => part) : Object.fromEntries(parts))
  }
  return seen.get(key) as Value
}

const choiceCount = 32

/** A valid document in which each number decides one detail. */
function documentOf(choices: readonly number[]): ConfigurationDocument {
  let next = 0
  const pick = <Option>(...options: Option[]): Option => options[choices[next++]! % options.length]!
  const arranged = <Item>(items: Item[]): Item[] => pick(items, items.toReversed(), items.slice(1), items.slice(0, -1))
  const pools = arranged(
    range(3).map((pool) => ({
      name: `pool-${pool}-${pick(...range(6))}`,
      balance: 'first-available',
      ...pick<object>({}, { tls: { serverName: 'app.test' } }, { maintenance: { enabled: true } }, { retries: 0 }),
      members: arranged(
        [pick(1, 2, 3), 4, 5].map((port, member) => ({ name: `m${member}`, address: `127.0.0.${pool + 1}`, port })),
      ),
    })),
  )
  const names = pools.map(({ name }) => name).toSorted()
  const rateLimit = { requests: 1000, per: '1s' }
  const cors = { origins: ['https://app.test'] }
  const routes = arranged(
    range(4).map((route) => {
      const pool = pick(...names)
      return {
        name: `route-${route}`,
        hosts: [`${route}.test`],
        ...pick<object>(
          {},
          { paths: ['/admin'] },
          { match: { headers: [{ name: 'x-key' }] } },
          { hosts: [`${route}.test`, `*.${route}.test`] },
        ),
        ...pick<object>(
          { pool },
          { respond: { status: 403 } },
          { pool, rateLimit },
          { pool, cors },
          { pool, mirror: { pool: names.find((name) => name !== pool) } },
          { pools: [{ pool, weight: 1 }] },
        ),
      }
    }),
  )
  return validated({
    pools,
    vips: [{ name: 'main', address: pick('192.0.2.1', '192.0.2.2'), prefixLength: 24, interface: 'lo' }],
    accessLists: [{ name: 'blocked', prefixes: [pick('10.0.0.0/8', '172.16.0.0/12')] }],
    listeners: arranged([
      {
        name: 'a',
        vip: 'main',
        port: 80,
        protocol: 'http',
        deny: ['blocked'],
        routes,
        ...pick<object>({}, { rateLimit }, { cors }, { normalizePath: 'off' }),
      },
      {
        name: 'b',
        vip: 'main',
        port: 81,
        protocol: 'http',
        routes,
        pool: pick(...names),
        ...pick({}, { allow: ['blocked'] }),
      },
    ]),
  })
}

/** The filters of each route, and the replies and member connections that some requests lead to. */
function behaviorOf(proxy: FakeProxy): unknown {
  const outcomes = range(5).flatMap((host) =>
    ['/', '/%61dmin'].map((path) => {
      const client = proxy.client()
      proxy.connections.length = 0
      client.receives(`GET ${path} HTTP/1.1\r\nHost: ${host}.test\r\n\r\n`)
      const outcome = [client.sent.slice(0, 12), ...proxy.connections.map(({ address }) => address)]
      // Mirrored requests that never end would reach their limit.
      for (const connection of proxy.connections.slice()) connection.breaks('ECONNREFUSED')
      return outcome
    }),
  )
  const filters = [-1, ...proxy.listener.plan.routes.keys()].map((route) =>
    JSON.stringify(proxy.router.actionOf(route).filters),
  )
  return { outcomes, filters, admission: proxy.listener.admission.enter('10.0.0.1') }
}

test('a sequence of incremental updates equals a fresh compilation', async (t) => {
  const rates = new KeptFilterMemory()
  const memory: FilterMemory = {
    rateTable: (name) => rates.rateTable(name),
    addressSet: (_name, prefixes) => buildAddressSet(prefixes),
  }
  const textOf = (plans: unknown): string =>
    JSON.stringify(plans, (key, value: unknown) =>
      value instanceof SharedArrayBuffer && key !== 'table' ? Buffer.from(value).toString('hex') : value,
    )
  const step = fc.tuple(fc.nat(choiceCount - 1), fc.nat(11), fc.boolean())
  await fc.assert(
    fc.property(
      fc.array(fc.nat(11), { minLength: choiceCount, maxLength: choiceCount }),
      fc.array(step, { minLength: 25, maxLength: 25 }),
      ([...choices], steps) => {
        // So few slots that they are recycled.
        const pipeline = new Pipeline(4, memory)
        const seen = new Map<string, unknown>()
        for (const [index, choice, sharesObjects] of steps) {
          choices[index] = choice
          const document = documentOf(choices)
          pipeline.apply(sharesObjects ? interned(document, seen) : document)
          const fresh = compileTable(1, document, pipeline.slots, memory)
          const { listeners, pools } = pipeline.worker
          assert.equal(textOf(listeners), textOf(fresh.listeners))
          for (const slot of range(4))
            assert.deepEqual(
              pools.planOf(slot),
              fresh.pools.find((pool) => pool.slot === slot),
            )
          assert.deepEqual(behaviorOf(pipeline.proxy), behaviorOf(new FakeProxy(document)))
        }
      },
    ),
    { numRuns: 10, endOnFailure: true, seed: Number(process.env['HAECHI_SEED'] ?? 1) },
  )
  t.pass()
})

function site(size: number, members: number): ConfigurationDocument {
  return validated({
    pools: range(size).map((pool) => ({
      name: `pool-${pool}`,
      members: range(members).map((member) => ({ name: `m${member}`, address: '127.0.0.1', port: member + 1000 })),
    })),
    listeners: [
      {
        name: 'web',
        address: '127.0.0.1',
        port: 80,
        protocol: 'http',
        rateLimit: { requests: 1, per: '1s' },
        routes: range(size).map((route) => ({
          name: `route-${route}`,
          hosts: [`${route}.test`],
          pool: `pool-${route}`,
        })),
      },
    ],
  })
}

const insertions = (edits: readonly TableEdit[]): number =>
  edits.flatMap((edit): readonly unknown[] => ('edit' in edit ? edit.edit.inserted : [])).length

test('a change sends and rebuilds only what it touches, and an unused pool has no runtime', (t) => {
  const pipeline = new Pipeline(100)
  const { router } = pipeline.proxy
  const document = site(20, 3)
  pipeline.apply(document)
  t.is(pipeline.poolsBuilt, 0)
  const actions = [router.actionOf(0), router.actionOf(1)]
  t.deepEqual(pipeline.apply(structuredClone(document)), [])

  const pool = document.pools[0]!
  const pools = document.pools.with(0, { ...pool, members: pool.members.with(1, { ...pool.members[1]!, weight: 7 }) })
  const edits = pipeline.apply({ ...document, pools }).flat()
  t.deepEqual([edits.length, insertions(edits), pipeline.poolsBuilt], [1, 1, 3])
  t.deepEqual(
    actions.map((action, route) => action === router.actionOf(route)),
    [false, true],
  )

  const listeners = document.listeners.map((listener) => ({ ...listener, routes: listener.routes.slice(1) }))
  t.is(insertions(pipeline.apply({ ...document, pools: pools.slice(1), listeners }).flat()), 0)
  t.is(insertions(pipeline.apply(document).flat()), 4)
})

test('filters are rebuilt after a service has published a new state', (t) => {
  const pipeline = new Pipeline(4)
  const { router, runtime } = pipeline.proxy
  pipeline.apply(site(1, 1))
  const before = router.actionOf(0)
  runtime.channels.setState('login', {})
  pipeline.apply(site(1, 1))
  t.false(router.actionOf(0) === before)
})

test('an unchanged listener keeps its rate-limit buckets for a later change', (t) => {
  const memory = new KeptFilterMemory()
  const pipeline = new Pipeline(4, memory)
  const tables = [site(1, 1), site(1, 2), site(2, 2)].map((document) => {
    pipeline.apply(document)
    memory.settle()
    return pipeline.table.listeners[0]!.filters.rate!.table
  })
  t.is(new Set(tables).size, 1)
})

test('long lists of members and routes arrive in several batches', (t) => {
  const pipeline = new Pipeline(2000)
  for (const document of [site(1, 1001), site(1001, 1)]) {
    t.true(pipeline.apply(document).every((batch) => insertions(batch) < 1000))
    const { pools, listeners } = pipeline.table
    assert.deepEqual(
      pools.map(({ slot }) => pipeline.worker.pools.planOf(slot)),
      pools,
    )
    assert.deepEqual(pipeline.worker.listeners[0]!.routes, listeners[0]!.routes)
  }
})

test('a change of one site sends only that site, and a changed access list reaches its users', (t) => {
  const pipeline = new Pipeline(4)
  const withSites = (path: string, network: string): ConfigurationDocument =>
    validated({
      accessLists: [{ name: 'office', prefixes: [network] }],
      listeners: [{ name: 'web', address: '127.0.0.1', port: 80, routes: [{ name: 'all', respond: {} }] }],
      sites: [
        { name: 'a', hosts: ['a'], paths: [{ path, access: { allowLists: ['office'] } }] },
        { name: 'b', hosts: ['b'], compression: {} },
      ],
    })
  const status = (): string => {
    const client = pipeline.proxy.client()
    client.receives('GET /new HTTP/1.1\r\nHost: a\r\n\r\n')
    return client.sent.slice(9, 12)
  }
  pipeline.apply(withSites('/old', '10.0.0.0/8'))
  t.is(status(), '200')
  const edits = pipeline.apply(withSites('/new', '10.0.0.0/8')).flat()
  t.deepEqual([edits.map(({ type }) => type), insertions(edits), status()], [['sites'], 1, '403'])
  t.deepEqual([insertions(pipeline.apply(withSites('/new', '192.0.2.0/24')).flat()), status()], [1, '200'])
})
