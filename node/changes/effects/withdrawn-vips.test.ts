import test from 'ava'
import { announcing, documentWith } from '../../observe/takeover/testing/announcers.ts'
import { withdrawnVips } from './withdrawn-vips.ts'

const drained = (...names: string[]) => documentWith({ nodes: names.map((name) => ({ name, drain: true })) })
const none = documentWith()
const texts = (before, after, ...kinds) =>
  withdrawnVips(before, after, announcing(...kinds))
    .map(({ message }) => message.text)
    .join()

test('bug: draining the last announcer of a VIP is a hard effect', (t) => {
  t.like(withdrawnVips(none, drained('n1'), announcing('ok', 'no-session')), [{ kind: 'vip-withdrawn', isHard: true }])
  t.regex(texts(drained('n2'), drained('n1', 'n2'), 'ok', 'drained'), /n1 is the last .*; n2: it is drained\.$/)
  t.regex(texts(none, drained('n1', 'n2'), 'ok', 'ok'), /last node/, 'both at once')
  t.regex(texts(drained('n2'), drained('n1', 'n2'), 'ok', 'ok'), /last node/, 'before n2 has reported its drain')
})

test('draining a node is a hard effect if the remaining one would break a service', (t) => {
  t.regex(texts(none, drained('n1'), 'ok', 'unrouted'), /n2 may serve worse than n1: no default route/)
  t.regex(texts(none, drained('n1'), 'ok', 'withdrawn'), /n2: no default route/)
})

test('taking its routers from the last announcer is a hard effect', (t) => {
  const onlyN2 = documentWith({ neighbors: [{ ...none.bgp.neighbors[0], nodes: ['n2'] }] })
  t.regex(texts(none, onlyN2, 'ok', 'no-session'), /n1 is the last/)
  t.is(texts(none, onlyN2, 'ok', 'ok'), '')
})

test('a drain that costs clients nothing has no effect', (t) => {
  t.is(texts(none, drained('n1'), 'ok', 'ok'), '')
  t.is(texts(none, drained('n2'), 'ok', 'no-session'), '')
  t.is(texts(none, drained('n1'), 'no-session', 'no-session'), '', 'it was down before')
  t.is(texts(none, { ...drained('n1'), listeners: [] }, 'ok', 'no-session'), '')
})

test('a node that returns in the same change counts if its session is up', (t) => {
  t.is(texts(drained('n2'), drained('n1'), 'ok', 'drained'), '')
  t.regex(texts(drained('n2'), drained('n1'), 'ok', 'no-session'), /last node/)
})
