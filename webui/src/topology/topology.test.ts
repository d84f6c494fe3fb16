import { deepStrictEqual } from 'node:assert'
import test from 'ava'
import * as fc from 'fast-check'
import type { ConfigurationDocument, ListenerView, MemberView, PoolView } from '../../../node/api/contract/types.ts'
import { newListener, newMember, newPool, newVip } from '../draft/model/operations.ts'
import { chosenOf, graphOf, type Graph } from './graph.ts'
import { layOut, partHeight, partWidth } from './layout.ts'
import { livePartsOf, rateOf, type LiveParts } from './live.ts'
import { waysOf } from './rows.ts'
import { urgentOf } from './urgent.ts'

const member = (name: string) => ({ ...newMember(name), address: '10.0.0.1' })
const document: ConfigurationDocument = {
  haechi: 1,
  vips: [newVip('public')],
  pools: [
    { ...newPool('shop'), members: [member('a'), member('b')] },
    { ...newPool('next'), members: [member('c')] },
    { ...newPool('many'), members: Array.from({ length: 20 }, (_, at) => member(`m${at}`)) },
    newPool('unused'),
  ],
  listeners: [
    {
      ...newListener('web'),
      vip: 'public',
      pool: 'shop',
      routes: [
        {
          name: 'canary',
          hosts: [],
          paths: ['/new'],
          pools: [
            { pool: 'shop', weight: 3 },
            { pool: 'next', weight: 1 },
          ],
          mirror: { pool: 'many', percent: 100, maxBodyBytes: 0 },
        },
        { name: 'old', hosts: ['old.example'], paths: [], redirect: { status: 302, keepQuery: true } },
      ],
    },
    { ...newListener('mail'), address: '10.0.0.9', protocol: 'tcp', pool: 'many' },
  ],
}
const ids = ({ parts }: Graph) => parts.map(({ id }) => id).toSorted()

test('the graph has every request path, with weights and mirrors, and draws many members as one box', (t) => {
  const graph = graphOf(document)
  t.deepEqual(
    graph.lines
      .filter(({ from }) => from.startsWith('route/'))
      .map(({ from, to, share, copies }) => ({ from, to, share, copies })),
    [
      { from: 'route/web/canary', to: 'pool/shop', share: 75, copies: undefined },
      { from: 'route/web/canary', to: 'pool/next', share: 25, copies: undefined },
      { from: 'route/web/canary', to: 'pool/many', share: undefined, copies: true },
      { from: 'route/web/', to: 'pool/shop', share: undefined, copies: undefined },
    ],
  )
  t.true(graph.lines.some(({ from, to }) => from === 'listener/mail' && to === 'pool/many'))
  t.like(
    graph.parts.find(({ id }) => id === 'member/many/'),
    { members: 20 },
  )
  t.is(graphOf(document, 'many').parts.filter(({ of }) => of === 'many').length, 20)
})

test('focus and filter keep the ancestors and descendants of a part', (t) => {
  const graph = graphOf(document)
  t.deepEqual(ids(chosenOf(graph, 'pool/next', '')), [
    'listener/web',
    'member/next/c',
    'pool/next',
    'route/web/canary',
    'vip/public',
  ])
  t.deepEqual(ids(chosenOf(graph, '', 'MAIL')), ['listener/mail', 'member/many/', 'pool/many'])
  t.deepEqual(ids(chosenOf(graph, 'listener/mail', 'next')), [])
  t.deepEqual(ids(chosenOf(graph, 'pool/gone', '')), [])
  t.is(chosenOf(graph, '', ' '), graph)
})

test('the table lists every path once, including unconnected parts', (t) => {
  const ways = waysOf(graphOf(document)).map(({ vip, listener, route, pool }) =>
    [vip, listener, route, pool].map((part) => part?.name ?? '-').join(' '),
  )
  t.deepEqual(ways, [
    'public web canary shop',
    'public web canary next',
    'public web canary many',
    'public web old -',
    'public web  shop',
    '- mail - many',
    '- - - unused',
  ])
  t.is(new Set(waysOf(graphOf(document)).map(({ id }) => id)).size, ways.length)
})

const listenerView = (name: string, more: Partial<ListenerView>): ListenerView => ({
  name,
  address: '',
  port: 80,
  protocol: 'http',
  connections: 0,
  requestsPerSecond: 0,
  bytesInPerSecond: 0,
  bytesOutPerSecond: 0,
  errorsPerSecond: 0,
  problems: [],
  ...more,
})
const poolView = (name: string, healths: readonly MemberView['health'][]): PoolView => ({
  name,
  balance: 'round-robin',
  requestsPerSecond: 0,
  active: 0,
  up: 0,
  circuit: 'none',
  latency: null,
  members: healths.map((health, at) => ({
    name: String(at),
    address: '',
    port: 1,
    weight: 1,
    health,
    healthSinceEpochMs: 0,
    lastProbe: '',
    active: 0,
    requestsPerSecond: 2,
    errorsPerSecond: 1,
  })),
})
const live: LiveParts = {
  ...livePartsOf(undefined),
  listeners: new Map([
    [
      'web',
      listenerView('web', {
        requestsPerSecond: 10,
        errorsPerSecond: 1,
        routes: [{ name: 'canary', requestsPerSecond: 4, errorsPerSecond: 1 }],
      }),
    ],
    ['mail', listenerView('mail', { requestsPerSecond: 7 })],
  ]),
  pools: new Map([
    ['many', poolView('many', ['up', 'down'])],
    ['next', poolView('next', ['down'])],
    ['shop', poolView('shop', ['up'])],
  ]),
}

test('edges show their measured rates, and none where there is no counter', (t) => {
  const rate = (from: string, to: string, rest = {}) => rateOf({ id: '', from, to, ...rest }, live)?.requestsPerSecond
  t.is(rate('vip/public', 'listener/web'), 10)
  t.is(rate('listener/web', 'route/web/canary'), 4)
  t.is(rate('listener/web', 'route/web/old'), 0)
  t.is(rate('route/web/', 'pool/shop'), 6, 'what took no route')
  t.is(rate('route/web/canary', 'pool/next', { share: 25 }), undefined)
  t.is(rate('listener/mail', 'pool/many'), 7)
  t.is(rate('listener/mail', 'route/mail/x'), undefined, 'an older node does not tell')
  t.is(rate('pool/many', 'member/many/1'), 2)
  t.is(rate('pool/many', 'member/many/'), 4)
})

test('a large configuration lists failing objects first, then the busiest', (t) => {
  t.deepEqual(
    urgentOf(graphOf(document), live).map(({ part, isWrong }) => `${part.name} ${isWrong}`),
    ['next true', 'many true', 'web false', 'mail false'],
  )
})

const name = fc.nat({ max: 9 }).map((n) => `n${n}`)
const anyDocument = fc
  .record({
    pools: fc.uniqueArray(name, { minLength: 1 }),
    members: fc.array(fc.nat({ max: 12 }), { minLength: 10, maxLength: 10 }),
    listeners: fc.uniqueArray(
      fc.record({
        name,
        onVip: fc.boolean(),
        pool: fc.nat(),
        routes: fc.array(fc.array(fc.nat(), { minLength: 1, maxLength: 3 }), { maxLength: 4 }),
      }),
      { selector: (one) => one.name },
    ),
  })
  .map(({ pools, members, listeners }): ConfigurationDocument => ({
    haechi: 1,
    vips: [newVip('v')],
    pools: pools.map((pool, at) => ({
      ...newPool(pool),
      members: Array.from({ length: members[at]! }, (_, n) => member(`m${n}`)),
    })),
    listeners: listeners.map((one) => ({
      ...newListener(one.name),
      pool: pools[one.pool % pools.length]!,
      ...(one.onVip ? { vip: 'v' } : {}),
      routes: one.routes.map((targets, at) => ({
        name: `r${at}`,
        hosts: [],
        paths: [],
        pools: targets.map((to) => ({ pool: pools[to % pools.length]!, weight: 1 })),
      })),
    })),
  }))

test('every part has a place of its own in the column of its kind, and all lines lead to the right', async (t) => {
  await fc.assert(
    fc.property(anyDocument, (any) => {
      const graph = graphOf(any)
      const { places, width, height } = layOut(graph)
      t.deepEqual(layOut(graph).places, places)
      t.is(places.size, graph.parts.length)
      t.is(new Set(graph.lines.map(({ id }) => id)).size, graph.lines.length)
      for (const { from, to } of graph.lines) t.true(places.get(from)!.x < places.get(to)!.x)
      for (const column of Map.groupBy(places.values(), ({ x }) => x).values()) {
        const tops = column.map(({ y }) => y).toSorted((a, b) => a - b)
        tops.forEach((top, at) => t.true(at === 0 ? top >= 0 : top - tops[at - 1]! >= partHeight))
      }
      for (const { x, y } of places.values()) t.true(x + partWidth <= width && y + partHeight <= height + 1)
    }),
    { numRuns: 200 },
  )
})

/** Points along an SVG path of the commands M, L and C. A curve is evaluated by de Casteljau's algorithm. */
function pointsOn(path: string): { x: number; y: number }[] {
  const at = (values: number[], share: number): number =>
    values.length === 1
      ? values[0]!
      : at(
          values.slice(1).map((value, n) => values[n]! + (value - values[n]!) * share),
          share,
        )
  const points: { x: number; y: number }[] = []
  for (const command of path.split(/(?=[A-Za-z])/)) {
    if (!/^[MLC] /.test(command)) throw new Error(`unknown path command: ${command}`)
    const last = points.at(-1)
    const numbers = [...(last === undefined ? [] : [last.x, last.y]), ...command.slice(2).trim().split(' ').map(Number)]
    const [xs, ys] = [numbers.filter((_, n) => n % 2 === 0), numbers.filter((_, n) => n % 2 === 1)]
    for (let step = 0; step <= 16; step++) points.push({ x: at(xs, step / 16), y: at(ys, step / 16) })
  }
  return points
}

test('every edge joins its two boxes and runs behind no other box', async (t) => {
  const clearance = 4
  let passingColumns = 0
  await fc.assert(
    fc.property(anyDocument, (any) => {
      const graph = graphOf(any)
      const { places, edges } = layOut(graph)
      for (const { id, from, to } of graph.lines) {
        const points = pointsOn(edges.get(id)!.path)
        const [start, end] = [places.get(from)!, places.get(to)!]
        const hidden = [...places].filter(
          ([part, box]) =>
            part !== from &&
            part !== to &&
            points.some(
              ({ x, y }) =>
                x > box.x && x < box.x + partWidth && y > box.y - clearance && y < box.y + partHeight + clearance,
            ),
        )
        deepStrictEqual(
          { start: points[0], end: points.at(-1), hidden },
          {
            start: { x: start.x + partWidth, y: start.y + partHeight / 2 },
            end: { x: end.x, y: end.y + partHeight / 2 },
            hidden: [],
          },
        )
        if (end.x - start.x > 2 * partWidth) passingColumns++
      }
    }),
    { numRuns: 100 },
  )
  t.true(passingColumns > 0, 'some generated edges pass a column')
})

test('there is a heading for each kind of part that is shown, above its boxes', (t) => {
  const graph = chosenOf(graphOf(document), 'listener/mail', '')
  const { columns, places } = layOut(graph)
  t.deepEqual(
    columns,
    graph.parts.map(({ id, kind }) => ({ kind, x: places.get(id)!.x })),
  )
})

test('the layout has no avoidable edge crossings', (t) => {
  const joined = { a: 'p', b: 'q', c: 'p', d: 'q' }
  const graph: Graph = {
    parts: ['listener/a', 'listener/b', 'listener/c', 'listener/d', 'pool/p', 'pool/q'].map((id) => ({
      id,
      kind: id.startsWith('pool') ? 'pool' : 'listener',
      name: id,
      of: '',
      href: '',
    })),
    lines: Object.entries(joined).map(([from, to]) => ({ id: from, from: `listener/${from}`, to: `pool/${to}` })),
  }
  const { places, crossings } = layOut(graph)
  t.is(crossings, 0)
  const order = Object.keys(joined).toSorted((a, b) => places.get(`listener/${a}`)!.y - places.get(`listener/${b}`)!.y)
  t.deepEqual(order, ['a', 'c', 'b', 'd'])
})

test('a member has its address, and the filter finds it by that', (t) => {
  const members = [{ ...newMember('server-1'), address: '2001:db8::1', port: 8080 }, member('server-2')]
  const graph = graphOf({ ...document, listeners: [], pools: [{ ...newPool('shop'), members }] })
  t.like(chosenOf(graph, '', 'db8::1').parts, [{ id: 'pool/shop' }, { server: '[2001:db8::1]:8080' }, undefined])
})
