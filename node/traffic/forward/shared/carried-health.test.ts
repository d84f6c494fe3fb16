import test from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import type { MemberHealth } from '../../../observe/counters.ts'
import * as direct from '../direct/plan.ts'
import * as nat from '../nat/plan.ts'
import { CarriedHealth } from './carried-health.ts'
import { healthOfMembers } from './listeners.ts'

type Mode = 'nat' | 'direct'

/** A forwarded listener. Its pool `p` starts with `a` and `b` up, and `c` down. */
class Forwarded {
  readonly #mode: Mode
  readonly #checked = new Map<string, MemberHealth>()
  readonly #health = new CarriedHealth((pool, member) => this.#checked.get(`${pool}/${member}`) ?? 'checking')
  /** The members that get new clients, by index. */
  selected: () => number[] = () => []

  constructor(mode: Mode) {
    this.#mode = mode
    this.apply('p', ['a', 'b', 'c'])
    this.report('p', { a: 'up', b: 'up', c: 'down' })
  }

  apply(pool: string, names: readonly string[], hosts: readonly number[] = [1, 2, 3]): void {
    const members = names.map((name, at) => ({ name, address: `10.0.0.${hosts[at]}`, port: 80 }))
    const result = validateDocument({
      vips: [{ name: 'v', address: '10.0.0.100' }],
      pools: [{ name: pool, members }],
      listeners: [{ name: `to-${pool}`, vip: 'v', port: 80, protocol: 'tcp', pool, forward: this.#mode }],
    })
    if (!result.ok) throw new Error(JSON.stringify(result.problems))
    const { document } = result
    const { healthOf } = this.#health
    this.#health.follow(document)
    this.selected = () => {
      if (this.#mode === 'nat') return [...new Set(nat.servicesOf(document, healthOf)[0]!.places)].toSorted()
      const service = direct.servicesOf(document)[0]!
      const states = direct.statesOf(service, healthOfMembers(service.pool, healthOf), [true, true, true])
      return states.flatMap((state, at) => (state === 'active' ? at : []))
    }
  }

  report(pool: string, results: Record<string, MemberHealth>): void {
    for (const [member, health] of Object.entries(results)) {
      this.#checked.set(`${pool}/${member}`, health)
      this.#health.onChange(pool, member, health)
    }
  }
}

for (const mode of ['nat', 'direct'] as const) {
  test(`${mode}: a renamed member stays in service until its check fails`, (t) => {
    const listener = new Forwarded(mode)
    for (const name of ['x', 'x', 'y']) {
      listener.apply('p', [name, 'b', 'c'])
      listener.report('p', { [name]: 'checking' })
      t.deepEqual(listener.selected(), [0, 1])
    }
    listener.report('p', { y: 'down' })
    t.deepEqual(listener.selected(), [1])
  })

  test(`${mode}: a renamed pool keeps its selection while the first results arrive`, (t) => {
    const listener = new Forwarded(mode)
    listener.apply('q', ['a', 'b', 'c'])
    t.deepEqual(listener.selected(), [0, 1])
    listener.report('q', { a: 'up' })
    t.deepEqual(listener.selected(), [0, 1])
    listener.report('q', { c: 'up' })
    t.deepEqual(listener.selected(), [0, 1, 2])
  })

  test(`${mode}: members that swap names keep the health of their servers`, (t) => {
    const listener = new Forwarded(mode)
    listener.apply('p', ['c', 'b', 'a'])
    t.deepEqual(listener.selected(), [0, 1])
  })

  test(`${mode}: a new server waits for its check`, (t) => {
    const listener = new Forwarded(mode)
    listener.apply('p', ['x', 'b', 'c'], [4, 2, 3])
    t.deepEqual(listener.selected(), [1])
  })
}

test('direct: the previous plan keeps its members after the checks have dropped their names', (t) => {
  const listener = new Forwarded('direct')
  const selectedBefore = listener.selected
  listener.apply('p', ['x', 'b', 'c'])
  listener.report('p', { a: 'checking' })
  t.deepEqual(selectedBefore(), [0, 1])
})
