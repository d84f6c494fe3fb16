/** Deletions that wait for the removal of the last reference, and updates beside other writers. */
import test from 'ava'
import { resourceKinds } from '../mapping.ts'
import { refreshed } from './drift.ts'
import { completed } from './edit.ts'
import { Writer } from './writer.ts'

const [pools, listeners] = ['pools', 'listeners'].map((list) => resourceKinds.find((kind) => kind.list === list))
const listener = { name: 'front', address: '127.0.0.1', port: 80, protocol: 'http', pool: 'old' }

/** Deletes a pool, and then moves its listener. Between the two, another writer makes `change` to the pool. */
async function remainingPools(change: object): Promise<string[]> {
  let document = {
    pools: ['old', 'new'].map((name) => completed(pools, { name })),
    listeners: [completed(listeners, listener)],
  }
  const writer = new Writer({
    latest: async () => ({ revision: 1, document }),
    accepted: [],
    managedPaths: async () => new Set(['listeners/front']),
    async send(_method, _path, { body }) {
      if (body.pools.every(({ name }) => name !== body.listeners[0].pool))
        return { status: 422, body: { problems: [{}] } }
      document = body
      return { status: 200 }
    },
  })
  await writer.apply({ kind: pools, prior: { values: { name: 'old' }, fingerprint: '' } })
  document = { ...document, pools: document.pools.with(0, { ...document.pools[0], ...change }) }
  await writer.apply({
    kind: listeners,
    prior: { values: listener, fingerprint: '' },
    wanted: { ...listener, pool: 'new' },
  })
  return document.pools.map(({ name }) => name)
}

test('a pool is deleted with its last reference', async (t) => {
  t.deepEqual(await remainingPools({}), ['new'])
})

test('a pool that another writer changes before its last reference is removed stays', async (t) => {
  t.deepEqual(await remainingPools({ balance: 'least-connections' }), ['old', 'new'])
})

test('a drain by command is no drift, and an update of its member is silent about it', async (t) => {
  const members = resourceKinds.find((kind) => kind.list === 'members')
  const values = { pool: 'web', name: 'a', address: '192.0.2.1', port: 80 }
  const document = {
    pools: [{ name: 'web', members: [{ ...completed(members, values), state: 'drain' }] }],
    operationalState: [{ name: 'pools/web/members/a/state', state: 'drain', declared: '{"state":"enabled"}' }],
  }
  const prior = { values, fingerprint: '' }
  t.deepEqual(refreshed(document, members, prior), prior)
  t.like(refreshed({ pools: document.pools }, members, prior), { values: { state: 'drain' } })
  const declaring = { ...prior, values: { ...values, state: 'drain' } }
  t.deepEqual(refreshed(document, members, declaring), declaring)
  let sent
  const send = async (_method, _path, { body }) => ((sent = body), { status: 200 })
  const writer = new Writer({ latest: async () => ({ revision: 1, document }), accepted: [], send })
  await writer.apply({ kind: members, prior, wanted: { ...values, weight: 2 } })
  t.deepEqual(sent.pools[0].members, [{ name: 'a', address: '192.0.2.1', port: 80, weight: 2 }])
})
