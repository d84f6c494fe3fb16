/** The lease of a node that serves alone, has a stalled disk, or was paused. */
import test from 'ava'
import type { ServiceContext } from '../../../services/context.ts'
import { Peers } from '../../../services/peers.ts'
import { grantFor } from '../../../traffic/proxy/shared/gate.ts'
import { Lease } from './lease.ts'
import { SelectionStore, writeOf } from './store.ts'

const alone = { ok: true, mayBeStale: true }

/** Connected nodes, each with its own record of pool `db`. A later one has applied more of the log. */
function nodesWith(...servers: string[]) {
  const links: Peers[] = servers.map(
    (_, self) =>
      new Peers({
        otherNodes: () => [...servers.keys()].filter((at) => at !== self).map(String),
        broadcast: (data) => links.filter((_peer, at) => at !== self).forEach((peer) => peer.hear(String(self), data)),
      }),
  )
  return servers.map((active, appliedIndex) => {
    const store = new SelectionStore(undefined)
    void store.write([writeOf('db', 0, { active })])
    let barrier: object = { ok: true }
    const cluster = { readBarrier: async () => barrier, state: () => ({ appliedIndex }) }
    const lease = new Lease({ cluster, peers: links[appliedIndex] } as unknown as ServiceContext, store)
    const renew = async (result: object = { ok: true }): Promise<string | undefined> => {
      barrier = result
      await lease.renew()
      return lease.untilMs > performance.now() ? lease.selections.get('db')?.active : undefined
    }
    return { store, lease, renew }
  })
}

test('a survivor whose lease never ended keeps the active member', async (t) => {
  const { renew } = nodesWith('a')[0]!
  t.deepEqual([await renew(), await renew(alone)], ['a', 'a'])
})

test.serial('bug: after a step of the wall clock, a survivor resumes without an operator', async (t) => {
  const [wallClock, monotonicClock] = [Date.now, performance.now]
  let [nowMs, stepMs] = [0, 0]
  performance.now = () => nowMs
  Date.now = () => nowMs + stepMs
  t.teardown(() => void ([Date.now, performance.now] = [wallClock, monotonicClock]))
  const { renew, lease } = nodesWith('a')[0]!
  const after = (ms: number) => {
    nowMs += ms
    return renew(alone)
  }
  t.deepEqual([await renew(), await after(500)], ['a', 'a'])
  stepMs = 3_600_000
  t.deepEqual([await after(500), await after(4500), await after(500)], [undefined, undefined, 'a'])
  stepMs = 0
  t.is(await after(500), 'a')
  t.is(await after(5000), undefined, 'the lease has ended on the monotonic clock')
  t.true(lease.needsOperator('db'))
})

test('bug: a node that may have missed a switch serves alone only with the member that an operator names', async (t) => {
  const [node, other] = nodesWith('a', 'a')
  const { renew, lease, store } = node!
  t.deepEqual([await renew(alone), await renew(alone)], [undefined, undefined])
  await lease.name('db', 'b')
  t.is(await renew(alone), 'b')
  t.is(await other!.renew(), undefined, 'a returning node waits until the choice is stored')
  await renew()
  t.deepEqual(store.selections.get('db')?.preferred, ['b'])
})

test('bug: a node that cannot apply the log keeps its lease with the selections of a current node', async (t) => {
  t.is(await nodesWith('a', 'b')[0]!.renew({ ok: false, code: 'not-ready' }), 'b')
  t.is(await nodesWith('a')[0]!.renew({ ok: false, code: 'not-ready' }), undefined)
})

test('bug: the wall clock ends a grant although the monotonic clock stood still', (t) => {
  const grantUntil = (epochMs: number): number =>
    grantFor({ cells: Int32Array.of(7, 1), servers: [1], untilMs: Float64Array.of(Infinity, epochMs) }, 0)
  t.deepEqual([grantUntil(Infinity), grantUntil(Date.now() - 1)], [7, 0])
})
