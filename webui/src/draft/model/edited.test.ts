import test from 'ava'
import { isEditedAt } from './edited.ts'

const base = {
  pools: [
    { name: 'a', retries: 1 },
    { name: 'b', retries: 2, queue: { maxLength: 5 } },
  ],
}

test('a field is compared with that of the pool of the same name, after an earlier pool was removed', (t) => {
  const draft = { pools: [{ name: 'b', retries: 2, slowStart: '1m' }] }
  t.false(isEditedAt(base, draft, '/pools/0/retries'))
  t.true(isEditedAt(base, draft, '/pools/0/queue'))
  t.true(isEditedAt(base, draft, '/pools/0/slowStart'))
})

test('the fields of a new pool do not count as edited', (t) => {
  t.false(isEditedAt(base, { pools: [...base.pools, { name: 'c', retries: 2 }] }, '/pools/2/retries'))
})
