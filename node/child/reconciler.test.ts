import test from 'ava'
import { validateDocument } from '../config/validate.ts'
import { Reconciler } from './reconciler.ts'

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
    const replica = { state: { revision: 1, document } }
    new Reconciler({
      plane,
      replica,
      heart: {},
      settings: anything,
      readiness: anything,
      log: (_, text) => t.fail(text),
      onSettled,
    }).reconcile()
  })
  t.deepEqual(heldAtApply, [[]])
})
