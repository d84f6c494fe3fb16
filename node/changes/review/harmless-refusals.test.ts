import test from 'ava'
import { markHarmless } from './harmless-refusals.ts'

const requested = { hosts: ['shop.example', '*.shop.example'], statuses: [503] }

function harmless(host: string, hosts: string[], reply: object = {}) {
  const difference = { kind: 'requests-refused', from: { pool: 'a' }, to: { status: 503, ...reply } }
  return markHarmless(difference, { request: { host }, route: { hosts } }, { requested }).harmless
}

test('a command requests refusals for its own site and for unknown hosts', (t) => {
  t.is(harmless('Shop.example:443', ['shop.example', 'blog.example']), 'requested')
  t.is(harmless('eu.shop.example', ['*.shop.example', 'blog.example']), 'requested')
  t.is(harmless('192.0.2.1', []), 'requested')
})

test('a command requests no refusal for another site, with another status, or for a missing member', (t) => {
  t.is(harmless('blog.example', ['shop.example', 'blog.example']), undefined)
  t.is(harmless('api.shop.example', ['api.shop.example']), undefined)
  t.is(harmless('shop.example', ['shop.example'], { status: 403 }), undefined)
  t.is(harmless('shop.example', ['shop.example'], { isOutage: true }), undefined)
})

test('a refusal of requests that fail now, because their pool is down or empty, is not new', (t) => {
  const after = (from: object) =>
    markHarmless(
      { kind: 'requests-refused', what: '', from, to: { status: 404 } },
      {},
      { isDown: (pool) => pool === 'down' },
    ).harmless
  const outcomes = [
    { pool: 'down' },
    { status: 503, isOutage: true, cause: '' },
    { pool: 'up' },
    { status: 503, isMaintenance: true },
  ]
  t.deepEqual(outcomes.map(after), ['existing', 'existing', undefined, undefined])
})
