/** What a revision owns, and what it shares with its predecessor. */
import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import { validateInput } from '../typed.ts'
import { Revision } from './revision.ts'

const empty = () => new Revision({ haechi: 1, vips: [], pools: [], listeners: [] })
const site = (name, server, more = {}) => ({ name, hosts: [`${name}.test`], servers: [server], ...more })

function next(previous, sites, sections = {}) {
  const result = validateInput({ sites, ...sections }, { known: previous })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return previous.next(result.document)
}

test('the expanded form has the objects of sites, and the effective form lacks what is disabled', (t) => {
  const listeners = [{ name: 'old', address: '192.0.2.1', port: 81, enabled: false, pool: 'shop' }]
  const { stored, expanded, effective } = next(empty(), [site('shop', '10.0.0.1:80')], { listeners })
  const names = [stored, expanded, effective].map((form) => [...form.listeners, ...form.pools].map(({ name }) => name))
  t.deepEqual(names, [['old'], ['old', 'http', 'shop'], ['http', 'shop']])
})

test('a successor keeps the objects of the sites that have not changed', (t) => {
  const first = next(empty(), [site('shop', '10.0.0.1:80'), site('blog', '10.0.0.2:80')])
  const second = next(first, [site('shop', '10.0.0.3:80'), site('blog', '10.0.0.2:80')])
  t.not(second.effective.pools[0], first.effective.pools[0])
  t.is(second.effective.pools[1], first.effective.pools[1])
  t.is(second.effective.listeners[0], first.effective.listeners[0])
})

test('a document has one revision among its relatives, and a successor equals a fresh revision', (t) => {
  const first = next(empty(), [site('shop', '10.0.0.1:80')])
  const second = next(first, [site('shop', '10.0.0.1:80'), site('blog', '10.0.0.2:80')])
  t.is(first.next(second.stored), second)
  t.is(second.next(first.stored), first)
  t.deepEqual(second.effective, new Revision(structuredClone(second.stored)).effective)
})

test('an index is built once for each revision', (t) => {
  const first = next(empty(), [site('shop', '10.0.0.1:80')])
  const second = next(first, [site('blog', '10.0.0.2:80')])
  const namesOf = ({ expanded }) => expanded.pools.map(({ name }) => name)
  function* namesInSteps(revision) {
    yield
    return namesOf(revision)
  }
  t.is(first.index(namesOf), first.index(namesOf))
  t.is(atOnce(first.indexInSteps(namesInSteps)), atOnce(first.indexInSteps(namesInSteps)))
  t.deepEqual([first.index(namesOf), second.index(namesOf)], [['shop'], ['blog']])
})

test('the changes of a variant reach neither its original nor its successors', (t) => {
  const original = next(empty(), [site('shop', '10.0.0.1:80')])
  const closed = original.expanded.listeners.map((listener) => ({ ...listener, enabled: false }))
  const variant = original.withExpanded({ ...original.expanded, listeners: closed })
  const successor = next(variant, [site('shop', '10.0.0.2:80')])
  t.deepEqual(
    [variant, original, successor].map(({ effective }) => effective.listeners.length),
    [0, 1, 1],
  )
})
