import test from 'ava'
import type { ClusterOverview, MemberView, PoolView } from '../../api/contract/types.ts'
import { textWidth, type Terminal } from '../core/terminal.ts'
import { cut, firstView, frame, type View } from './frame.ts'
import { pressed, quits } from './top.ts'

const plain = { colour: false } as Terminal
const coloured = { colour: true } as Terminal

const member = (name: string, more: Partial<MemberView> = {}): MemberView => ({
  name,
  address: '192.0.2.10',
  port: 80,
  weight: 1,
  health: 'up',
  healthSinceEpochMs: 1000,
  lastProbe: '',
  active: 0,
  requestsPerSecond: 1,
  errorsPerSecond: 0,
  ...more,
})
const pool = (name: string, requestsPerSecond: number, members: readonly MemberView[] = [member('a')]): PoolView => ({
  name,
  balance: 'round-robin',
  requestsPerSecond,
  active: 0,
  up: members.filter(({ health }) => health === 'up').length,
  circuit: 'none',
  latency: { p50Ms: 1, p90Ms: 2, p99Ms: requestsPerSecond },
  members,
})
const overview = (pools: readonly PoolView[]): ClusterOverview => ({
  clusterId: '6f2c1b34-5a0e',
  self: 'n1',
  atEpochMs: 61_000,
  revision: 7,
  leader: 'n1',
  term: 3,
  quorum: true,
  nodes: [],
  listeners: [],
  pools,
  vips: [
    {
      name: 'main',
      address: '192.0.2.100',
      mode: 'active-passive',
      holder: 'n1',
      sinceEpochMs: 1000,
      leaseRemainingMs: 100,
      error: '',
    },
    {
      name: 'shop',
      address: '192.0.2.101',
      mode: 'active-passive',
      holder: '',
      sinceEpochMs: 0,
      leaseRemainingMs: 0,
      error: '',
    },
  ],
  traffic: [
    {
      atEpochMs: 61_000,
      requestsPerSecond: 120,
      errorsPerSecond: 0,
      bytesInPerSecond: 1000,
      bytesOutPerSecond: 2000,
      connections: 5,
    },
  ],
})
const size = { columns: 100, rows: 20 }
const draw = (of: ClusterOverview, view: View = firstView, at = size, terminal = plain) =>
  frame(terminal, of, view, at, undefined, 61_000)

test('a frame fills the height of any screen and never exceeds its width', (t) => {
  const many = overview(Array.from({ length: 50 }, (_, at) => pool(`가게-${at}`, at)))
  for (const columns of [1, 20, 79, 300]) {
    for (const rows of [1, 5, 11, 24, 80]) {
      const lines = draw(many, firstView, { columns, rows }, coloured)
      t.is(lines.length, rows, `${columns} × ${rows}`)
      for (const line of lines) t.true(textWidth(line) <= columns, `${columns} × ${rows}: ${line}`)
    }
  }
})

test('rows are sorted by request rate; keys change the column, reverse the order and scroll', (t) => {
  const three = overview([pool('calm', 1), pool('busy', 90), pool('middle', 30)])
  const order = (view: View) => draw(three, view).flatMap((line) => /^(calm|busy|middle) /.exec(line)?.[1] ?? [])
  const press = (view: View, ...keys: string[]) => keys.reduce((now, key) => pressed(now, key, size.rows, 3), view)
  t.deepEqual(order(firstView), ['busy', 'middle', 'calm'])
  t.deepEqual(order(press(firstView, 'r')), ['calm', 'middle', 'busy'])
  t.deepEqual(order(press(firstView, 'left', 'left')), ['busy', 'calm', 'middle'], 'by name')
  const narrow = { columns: 100, rows: 11 }
  const last = press(firstView, 'down', 'down', 'down', 'down')
  t.true(draw(three, last, narrow).some((line) => line.startsWith('calm')))
  t.deepEqual(press(last, 'home'), firstView)
  t.is(press(firstView, 'tab').table, 'members')
})

test('the header lists VIPs without a holder and members that are down', (t) => {
  const lines = draw(
    overview([pool('web', 5, [member('a'), member('b', { health: 'down', lastProbe: 'refused\u001b[2J' })])]),
  )
  t.regex(lines.join('\n'), /^VIPs {3}shop 192\.0\.2\.101: no node {3}main 192\.0\.2\.100: n1 for 60 s$/m)
  t.regex(lines.join('\n'), /^Down {3}1 of 2: web\/b for 60 s \(refused\)$/m)
  t.regex(draw(overview([pool('web', 5)])).join('\n'), /^Down {3}none of 1 members$/m)
})

test('the two states and the error rate of a pool are shown; errors include the 5xx of members', (t) => {
  const responsesPerSecond = { '1xx': 0, '2xx': 60, '3xx': 0, '4xx': 0, '5xx': 60 }
  const latency = { p50Ms: 1, p95Ms: 20, p99Ms: 30 }
  const service = { requestsPerSecond: 120, serverErrorsPerSecond: 60, errorRatio: 0.5, responsesPerSecond, latency }
  const base = overview([{ ...pool('web', 120), service }])
  const text = draw({
    ...base,
    traffic: [{ ...base.traffic[0]!, serverErrorsPerSecond: 60 }],
    state: {
      traffic: { state: 'impaired', reasons: [{ code: 'pool-errors', object: 'web' }] },
      redundancy: { state: 'lost', reasons: [{ code: 'node-unreachable', object: 'n2' }] },
    },
  }).join('\n')
  t.regex(text, /^Traffic partly failing \(pool web returns errors\)\nRedundancy lost \(n2 is unreachable\)$/m)
  t.regex(text, / 60(\.0)? errors\/s/)
  t.regex(text, /^web .* 50\.0 % +1\.0 ms +20 ms +30 ms/m)
})

test('a long line is truncated by display width, and its colours are reset', (t) => {
  t.is(cut('가나다라', 5), '가나')
  t.is(cut('\u001b[31mabcdef\u001b[39m', 3), '\u001b[31mabc\u001b[0m')
  t.is(cut('abc', 3), 'abc')
})

test('/ searches and p shows only problems; q is a letter while a search is typed', (t) => {
  const pools = Array.from({ length: 100 }, (_, at) => pool(`pool-${at}`, 5))
  const many = overview([...pools, pool('pool-q', 1), pool('pool-bad', 0, [member('a', { health: 'down' })])])
  const press = (...keys: string[]): View => keys.reduce((view, key) => pressed(view, key, size.rows, 102), firstView)
  const names = (view: View): string[] => draw(many, view).flatMap((line) => /^pool-\S+/.exec(line) ?? [])
  t.deepEqual(names(press('/', 'q', 'x', 'backspace', 'left')), ['pool-q'])
  t.deepEqual(names(press('/', '4', '2', 'return', 'tab')), ['pool-42/a'])
  t.deepEqual(names(press('p')), ['pool-bad'])
  t.is(names(press('end')).at(-1), 'pool-bad')
  t.false(quits(press('/'), 'q'))
  t.false(quits(press('/', 'q', 'return'), 'escape'))
  t.true(quits(press('/', 'q', 'return', 'escape'), 'escape'))
})

test('a standby is counted beside the members that are up, and is not listed as down', (t) => {
  const pools = [pool('db', 1, [member('a'), member('b', { health: 'down', standby: true })])]
  const text = draw(overview(pools)).join('\n')
  t.regex(text, /1 of 2, 1 standby/)
  t.notRegex(text, /db\/b for/)
})
