/** A small change of a large document is checked and rendered without repeating the work for its other parts. */
import test from 'ava'
import { planOf } from '../../config/change/plan.ts'
import { validateInput } from '../../config/typed.ts'
import { frozen } from '../../config/values/frozen.ts'
import { renderPlan } from './rendering.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const site = (number: number, port = 80) => ({
  name: `site-${number}`,
  hosts: [`site-${number}.test`],
  servers: [`192.0.2.1:${port}`, '192.0.2.2:80'],
})
const sites = Array.from({ length: 1000 }, (_, number) => site(number))
const successor = (known, list) => validateInput({ sites: list }, { known: revisionOf(known) })
const active = successor(frozen(validateInput({}).document), sites).document

test('the plan for revisions that share their parts equals that for copies of them', async (t) => {
  const next = successor(active, [...sites.with(500, site(500, 81)).slice(1), site(1000)]).document
  const plan = await renderPlan(active, next, 'old', 'new')
  t.like(plan, { add: 1, change: 1, remove: 1 })
  t.deepEqual(plan, planOf(structuredClone(active), structuredClone(next), 'old', 'new'))
})

test('a new order of the same parts is one change', async (t) => {
  const next = successor(active, [sites[1], sites[0], ...sites.slice(2)]).document
  t.like(await renderPlan(active, next, 'old', 'new'), { add: 0, change: 1, remove: 0 })
})

test('a draft that is checked again is the same object, and another draft is checked by itself', (t) => {
  const { document } = successor(active, sites.with(7, site(7, 81)))
  t.true(successor(active, sites.with(7, site(7, 81))).document === document)
  t.false(successor(active, sites.with(7, { ...site(7, 81), hosts: ['site-8.test'] })).ok)
})
