import test from 'ava'
import { encodeCommand } from './encoding/command.ts'
import { ClusterState } from './machine/state.ts'
import { memberNameIn } from '../config/change/persistence-names.ts'
import { persistenceNamesOf } from './persistence-names.ts'
import { EntryNames } from './sessions/entry-names.ts'
import { atOnce } from '../base/slices/steps.ts'

/** @param members the last number of each member's address, by name */
const pool = (name: string, members: Record<string, number> = { m1: 1, m2: 2 }) => ({
  name,
  persistence: { type: 'cookie' },
  members: Object.entries(members).map(([member, host]) => ({ name: member, address: `10.0.0.${host}`, port: 80 })),
})

class Cluster {
  state = ClusterState.empty()

  constructor(level = 10) {
    const membership = { voters: [{ id: 'n1', role: 'node', address: 'n1:1', apiAddress: '' }], learners: [] }
    this.state.apply({ index: 1, term: 1, type: 'membership', data: Buffer.from(JSON.stringify(membership)) })
    this.run({ kind: 'raise-level', to: level, support: [{ id: 'n1', commandLevel: level, version: '' }] })
  }

  run(body: object) {
    const index = this.state.appliedIndex + 1
    const actor = { name: 'kim', from: '', node: 'n1' }
    const command = {
      id: `c${index}`,
      actor,
      atEpochMs: index,
      expectRevision: this.state.revision,
      comment: '',
      ...body,
    }
    const outcome = this.state.apply({ index, term: 1, type: 'command', data: encodeCommand(command) })
    if (outcome.code !== 'ok') throw new Error(outcome.detail)
    return Object.fromEntries(persistenceNamesOf(this.state))
  }

  /** @param sites the pool of each site. @returns the persistence names */
  apply(pools: object[], sites: Record<string, string> = {}) {
    const routes = Object.entries(sites).map(([name, target]) => ({ name, hosts: [`${name}.test`], pool: target }))
    const listeners = routes.length === 0 ? [] : [{ name: 'web', address: '127.0.0.1', port: 80, routes }]
    return this.run({ kind: 'config-apply', document: { haechi: 1, pools, listeners } })
  }
}

test('first names last through a repeated apply, a snapshot, a second rename and rollbacks', (t) => {
  const cluster = new Cluster()
  t.deepEqual(cluster.apply([pool('shop')]), {})
  const once = { store: 'shop', 'store/web1': 'm1' }
  for (let i = 0; i < 2; i++) t.deepEqual(cluster.apply([pool('store', { web1: 1, m2: 2 })]), once)
  const snapshot = [...cluster.state.snapshot()]
  cluster.state = ClusterState.restore(snapshot)
  t.deepEqual([...cluster.state.snapshot()], snapshot)
  t.deepEqual(cluster.apply([pool('mall', { app1: 1, m2: 2 })]), { mall: 'shop', 'mall/app1': 'm1' })
  t.deepEqual(cluster.run({ kind: 'config-rollback', toRevision: 2 }), once)
  t.deepEqual(cluster.run({ kind: 'config-rollback', toRevision: 1 }), {})
})

test('below command level 10, a rename stores nothing', (t) => {
  const cluster = new Cluster(9)
  cluster.apply([pool('shop')])
  t.deepEqual(cluster.apply([pool('store')]), {})
  t.notThrows(() => ClusterState.restore(cluster.state.snapshot(), 9))
})

test('a member follows its server, or else its name', (t) => {
  const cluster = new Cluster()
  cluster.apply([pool('shop')])
  t.deepEqual(cluster.apply([pool('shop', { m1: 8, m2: 9 })]), {})
  t.deepEqual(cluster.apply([pool('shop', { m1: 9 })]), { 'shop/m1': 'm2' })
  t.deepEqual(cluster.apply([pool('shop', { m1: 7, m2: 3 })]), { 'shop/m1': 'm2', 'shop/m2': 'm2-2' })
})

test('a new pool with the old name gets another persistence name, in the same revision or later', (t) => {
  for (const isOneStep of [true, false]) {
    const cluster = new Cluster()
    cluster.apply([pool('shop')], { www: 'shop' })
    if (!isOneStep) cluster.apply([pool('store')], { www: 'store' })
    const names = cluster.apply([pool('shop', { m1: 5 }), pool('store')], { www: 'store', other: 'shop' })
    t.deepEqual(names, { shop: 'shop-2', store: 'shop' })
  }
})

test('routes tell pools on the same servers apart, and the pool of a new site is no rename', (t) => {
  const cluster = new Cluster()
  cluster.apply([pool('a'), pool('b'), pool('c')], { one: 'a', two: 'b', three: 'c' })
  const names = cluster.apply([pool('z'), pool('y'), pool('x')], { one: 'x', two: 'y', four: 'z' })
  t.deepEqual(names, { x: 'a', y: 'b' })
})

test('a canary on the same servers, and a pool without persistence, get no persistence name', (t) => {
  const cluster = new Cluster()
  const plain = (name: string) => ({ ...pool(name), persistence: { type: 'none' } })
  cluster.apply([pool('shop'), plain('a')], { www: 'shop' })
  t.deepEqual(cluster.apply([pool('shop'), pool('next'), plain('b')], { www: 'shop' }), {})
})

test('a restore brings the names of its pools, and no others', (t) => {
  const cluster = new Cluster()
  const writes = Object.entries({ store: 'shop', 'store/m1': 'old', gone: 'x' }).map(([key, value]) => ({ key, value }))
  const restore = { kind: 'restore', level: 10, certificates: [], users: [], secondFactors: [], summary: '' }
  const document = { haechi: 1, pools: [pool('store')] }
  const names = cluster.run({ ...restore, document, records: { 'persistence-names': writes } })
  t.deepEqual(names, { store: 'shop', 'store/m1': 'old' })
})

test('entries are listed and found under the configured names only', (t) => {
  const stored = new Map(Object.entries({ store: 'shop', 'store/web': 'app' }))
  const names = new EntryNames(stored)
  t.is(memberNameIn(stored, 'store', 'web@10.0.0.1'), 'app@10.0.0.1')
  t.deepEqual(
    ['store', 'other', 'shop'].map((name) => names.storedPools(name).join()),
    ['shop', 'other', '-'],
  )
  t.deepEqual(
    ['web', 'm2', 'app'].map((name) => names.storedMember('shop', name)),
    ['app', 'm2', '-'],
  )
  t.deepEqual([names.configuredPool('shop'), names.configuredMember('shop', 'app@10.0.0.1')], ['store', 'web@10.0.0.1'])
})

test('visitors keep their servers through a conversion, a renamed site and a finished canary', (t) => {
  const cluster = new Cluster(11)
  const [first, second, third] = [{ m1: 1 }, { m2: 2 }, { m3: 3 }].map((members) => pool('', members).members)
  const apply = (fields: object) => {
    const site = { name: 'shop', hosts: ['shop.test'], persistence: { type: 'cookie' }, servers: first, ...fields }
    const { state } = cluster
    const change = { kind: 'config-apply', expectRevision: state.revision, document: { haechi: 1, sites: [site] } }
    return cluster.run(atOnce(state.entryOf(change)))
  }
  cluster.apply([pool('shop', { m1: 1 })], { shop: 'shop' })
  t.deepEqual(apply({}), {})
  t.deepEqual(apply({ name: 'store' }), { store: 'shop' })
  t.deepEqual(apply({ name: 'store', servers: [{ ...first![0], name: 'web' }] }), { store: 'shop', 'store/web': 'm1' })
  t.deepEqual(apply({ canary: { servers: second, percent: 10 } }), {})
  t.deepEqual(apply({ servers: second }), { shop: 'shop-next' })
  const again = { shop: 'shop-next', 'shop-next': 'shop-next-2' }
  t.deepEqual(apply({ servers: second, canary: { servers: third, percent: 10 } }), again)
  t.deepEqual(apply({ servers: third }), { shop: 'shop-next-2' })
})
