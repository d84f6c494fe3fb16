import { setImmediate as turn } from 'node:timers/promises'
import test from 'ava'
import { until } from '../../testing/until.ts'
import { validateDocument } from '../config/validate.ts'
import { Reconciler } from './reconciler.ts'
import { revisionOf } from '../config/testing/revisions.ts'

const noRecords = { entries: new Map() }

/** Has every method and property, and does nothing. */
const anything = new Proxy(() => undefined, { get: () => anything })

test('a node that starts never listens on a bind-mode VIP that it does not hold', async (t) => {
  const { document } = validateDocument({ vips: [{ name: 'main', address: '127.0.0.100' }] })
  let held = 'all'
  const heldAtApply = []
  const parts = {
    members: { update: () => document },
    proxy: {
      setHeld: (addresses) => void (held = addresses),
      apply: (revision) => (heldAtApply.push(held), { revision, failures: [] }),
    },
  }
  await new Promise((onSettled) => {
    const plane = new Proxy(parts, { get: (_, name) => parts[name] ?? anything })
    const replica = { state: { loadedRevision: 1, active: revisionOf(document), document, records: () => noRecords } }
    new Reconciler({
      plane,
      replica,
      heart: anything,
      settings: anything,
      readiness: anything,
      log: (_, text) => t.fail(text),
      onSettled,
    }).reconcile()
  })
  t.deepEqual(heldAtApply, [[]])
})

test('an index is reported as served only after the proxy has its revision', async (t) => {
  const { document } = validateDocument({})
  const applying = Promise.withResolvers()
  const parts = { members: { update: () => document }, proxy: { apply: () => applying.promise } }
  const replica = {
    state: { loadedRevision: 5, appliedIndex: 10, active: revisionOf(document), document, records: () => noRecords },
  }
  const served = []
  const reconciler = new Reconciler({
    plane: new Proxy(parts, { get: (_, name) => parts[name] ?? anything }),
    replica,
    heart: { send: ({ index }) => served.push(index) },
    settings: anything,
    readiness: anything,
    log: (_, text) => t.fail(text),
    onSettled() {},
  })
  reconciler.reconcile()
  replica.state = {
    loadedRevision: 34,
    appliedIndex: 40,
    active: revisionOf(document),
    document,
    records: () => noRecords,
  }
  reconciler.reconcile()
  replica.state.appliedIndex = 41
  reconciler.reportServed()
  for (let n = 0; n < 10; n++) await turn()
  t.deepEqual(served, [])
  applying.resolve({ revision: 34, failures: [] })
  await until(() => served.length === 3)
  t.is(served.at(-1), 41)
})

test('a node that cannot load the active revision serves the last one that it can, and reports why', async (t) => {
  const { document } = validateDocument({})
  const loadFailure = { code: 'cluster.notLoaded', params: {}, text: 'revision 8 cannot be loaded' }
  const parts = { members: { update: () => document }, proxy: { apply: (revision) => ({ revision, failures: [] }) } }
  const logged = []
  const settled = Promise.withResolvers()
  const reconciler = new Reconciler({
    plane: new Proxy(parts, { get: (_, name) => parts[name] ?? anything }),
    replica: {
      state: {
        revision: 8,
        loadedRevision: 7,
        loadFailure,
        active: revisionOf(document),
        document,
        records: () => noRecords,
      },
    },
    heart: anything,
    settings: anything,
    readiness: anything,
    log: (level, text) => logged.push([level, text]),
    onSettled: settled.resolve,
  })
  reconciler.reconcile()
  await settled.promise
  t.like(reconciler, { appliedRevision: 7, failure: loadFailure })
  t.deepEqual(logged, [['error', loadFailure.text]])
})
