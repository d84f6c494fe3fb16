import test from 'ava'
import { drawRounds, endsConnections, type DrawnEvent, type EventName } from './draw.ts'
import { figuresOf, type Evidence, type Figures, type Played } from './figures.ts'
import type { BreakRecord, RequestRecord, SessionRecord } from './records.ts'
import { limitedSites } from './sites.ts'
import { verdict } from './verdict.ts'

const eventOf = (name: EventName): DrawnEvent => ({ ...drawRounds(1, 1, name)[0]![0]!, rate: 10 })

/** An event that lasts from 1 s to 2 s. If it stops a machine, that is node1. */
const playedOf = (name: EventName): Played => ({
  event: eventOf(name),
  fromMs: 0,
  beganMs: 1000,
  endedMs: 2000,
  toMs: 20_000,
  owners: new Map([
    ['one', 'node1'],
    ['two', 'node2'],
  ]),
  kept: 5,
  stops: endsConnections(name) ? [{ machine: 'node1', atMs: 1000 }] : [],
})

const breakOf = (endpoint: string, atMs: number, isSilent = false): BreakRecord => ({
  site: eventOf('restart').sites[0]!.name,
  type: 'download',
  endpoint,
  atMs,
  isSilent,
})

const sessionsOf = (count: number, nodeAddress: string, openedMs: number, closedMs = Infinity): SessionRecord[] =>
  Array.from({ length: count }, () => ({ serverPort: limitedSites[0]!.serverPort, nodeAddress, openedMs, closedMs }))

function measure(name: EventName, requests: Partial<RequestRecord>[], more: Partial<Evidence> = {}): Figures {
  const event = eventOf(name)
  const usual = {
    site: event.sites[0]!.name,
    visitor: 1,
    path: '/page',
    sentMs: 0,
    doneMs: 0,
    status: 200,
    server: 'a',
  }
  const evidence = {
    breaks: [],
    claims: [],
    alarms: [],
    sessions: [],
    controls: [],
    repeatedForms: new Set<string>(),
    ...more,
  }
  return figuresOf(playedOf(name), { ...evidence, requests: requests.map((request) => ({ ...usual, ...request })) })
}

const clean: Figures = { ...measure('database-away', [{}]), memberPeak: 10, sourcePeak: 4 }
const judge = (name: EventName, own: Partial<Figures>, peer?: Partial<Figures>): string[] =>
  verdict(eventOf(name), { ...clean, ...own }, peer && { ...clean, ...peer })

test('an error counts as failed only if it is the load balancer’s, and a server would have served the request', (t) => {
  const local = { status: 503, server: '' }
  const requests = [
    { status: 503, sentMs: 1100 },
    { ...local, sentMs: 1500 },
    { ...local, sentMs: 2500 },
    { ...local, site: 'other' },
  ]
  t.like(measure('deployment', requests), { requests: 3, failed: 1, serverErrors: 2, moved: 0 })
  t.like(measure('rolling-restart', requests), { failed: 2, serverErrors: 1 })
})

test('moved visitors, repeated forms and connections to the backup are counted', (t) => {
  const requests = [
    {},
    { server: 'b' },
    {},
    { visitor: 2, path: '/form?id=1' },
    { visitor: undefined, path: '', server: 'backend2' },
  ]
  const figures = measure('refused-web', requests, { repeatedForms: new Set(['/form?id=1']) })
  t.like(figures, { moved: 1, postedTwice: 1, onBackup: 1 })
})

test('the outage ends when a later client is served, and the wait when the client itself is', (t) => {
  const requests = [
    { visitor: undefined, sentMs: 1000, doneMs: 2010 },
    { visitor: undefined, sentMs: 1300, doneMs: 1310 },
  ]
  t.like(measure('pause-holder', requests), { outageMs: 310, waitMs: 1010 })
})

test('a waiting client that falls silent after a power-off has no reset time', (t) => {
  const reset = breakOf('one', 1400)
  t.is(measure('power-off', [{}], { breaks: [reset] }).resetMs, 400)
  t.is(measure('power-off', [{}], { breaks: [reset, { ...reset, isSilent: true }] }).resetMs, null)
})

test('a connection may end only with its own node, and not before that node is stopped', (t) => {
  const breaks = [
    breakOf('one', 1400),
    breakOf('one', 990, true),
    breakOf('one', 500),
    breakOf('two', 1400),
    breakOf('unknown', 1400),
  ]
  t.like(measure('kill-holder', [{}], { breaks }), { lost: 2, broken: 3 })
  t.like(measure('pause-holder', [{}], { breaks }), { lost: 0, broken: 5 })
})

test('a control excuses only the alarms about the machine that it stops', (t) => {
  const alarms = ['node-gone/node1', 'node-gone/node2', 'monitor-failing/shop'].map((key) => ({ key, sinceMs: 1500 }))
  t.deepEqual(measure('power-off', [{}], { alarms }).alarms, ['node-gone/node2', 'monitor-failing/shop'])
  t.is(measure('restart', [{}], { alarms }).alarms.length, 3)
})

test('a request that fails between two events counts for the earlier one', (t) => {
  const requests = [1500, 19_000, 21_000].map((sentMs) => ({ status: 503, server: '', sentMs }))
  t.like(measure('pause-holder', requests), { failed: 2, failedAfter: 1 })
})

test('the peak at a server adds up both nodes, but not sessions that follow each other', (t) => {
  const peak = (...sessions: SessionRecord[][]): number =>
    measure('pause-holder', [{}], { sessions: sessions.flat() }).memberPeak
  t.is(peak(sessionsOf(10, 'one', -5000), sessionsOf(3, 'two', 15_000, 15_001)), 13)
  t.is(peak(sessionsOf(10, 'one', -5000, 4000), sessionsOf(10, 'two', 4000)), 10)
  t.is(peak(sessionsOf(20, 'one', -5000, -1), sessionsOf(10, 'one', 0), sessionsOf(10, 'two', 20_000)), 10)
})

test('the sessions of a killed node count until the kill, and those of its next start count again', (t) => {
  const peak = (...sessions: SessionRecord[][]): number =>
    measure('power-off', [{}], { sessions: sessions.flat(), controls: [playedOf('power-off')] }).memberPeak
  t.is(peak(sessionsOf(10, 'one', 0), sessionsOf(10, 'two', 1400)), 10)
  t.is(peak(sessionsOf(10, 'one', 0), sessionsOf(10, 'two', 900)), 20)
  t.is(peak(sessionsOf(2, 'one', 12_000), sessionsOf(10, 'two', 1400)), 12)
})

test('a machine event without kept connections, or with a limit that is not reached, does not pass', (t) => {
  t.deepEqual(judge('pause-holder', {}), [])
  t.deepEqual(judge('pause-holder', { kept: 0 }), ['not measured: the standby kept no connection'])
  t.deepEqual(judge('pause-holder', { memberPeak: 9 }), ['limit not reached: memberPeak 9 of 10'])
  t.deepEqual(judge('pause-holder', { sourcePeak: 0 }), ['limit not reached: sourcePeak 0 of 4'])
})

test('one more moved visitor or connection to the backup is worse, and more server errors are not', (t) => {
  t.deepEqual(judge('database-away', { moved: 1 }, {}), ['worse: moved 1, peer 0'])
  t.deepEqual(judge('refused-database', { onBackup: 1 }, {}), ['worse: onBackup 1, peer 0'])
  t.deepEqual(judge('database-away', { serverErrors: 40 }, { serverErrors: 38 }), [])
})

test('a deployment tolerates the requests of one check interval', (t) => {
  t.deepEqual(judge('deployment', { failed: 50 }, { failed: 30 }), [])
  t.deepEqual(judge('deployment', { failed: 51 }, { failed: 30 }), ['worse: failed 51, peer 30'])
})

test('doing as the peer does fails both controls', (t) => {
  t.is(judge('broken-server', { serverErrors: 200 }, { serverErrors: 210 }).length, 1)
  t.deepEqual(judge('broken-server', { serverErrors: 20, moved: 10 }, { serverErrors: 210 }), [])
  t.is(judge('power-off', { outageMs: 3000 }, { outageMs: 3100 }).length, 1)
  t.deepEqual(judge('power-off', { outageMs: 300, lost: 9 }, { outageMs: 3100 }), [])
})

test('machine events have limits, even if the peer is as bad', (t) => {
  const cases: [EventName, Partial<Figures>][] = [
    ['slow-disk', { broken: 1 }],
    ['restart', { failed: 1 }],
    ['silent-switch', { alarms: ['a/b'] }],
    ['power-off', { twoHoldersMs: 5 }],
    ['pause-holder', { outageMs: 501 }],
    ['power-off-standby', { outageMs: 501 }],
    ['kill-holder', { broken: 1 }],
    ['restart', { broken: 1 }],
    ['power-off', { alarms: ['monitor-failing/shop'] }],
    ['power-off', { failedAfter: 1 }],
    ['pause-holder', { memberPeak: 11 }],
    ['kill-holder', { sourcePeak: 5 }],
  ]
  for (const [name, figures] of cases) t.regex(judge(name, figures, figures)[0]!, /^over the limit/, name)
  t.deepEqual(judge('restart', { lost: 20 }, { lost: 15 }), [])
})

test('an operator’s event must be clean, but a switch of servers may move visitors', (t) => {
  t.deepEqual(judge('canary', { moved: 1 }), ['over the limit: moved 1, at most 0'])
  t.deepEqual(judge('switch-servers', { moved: 20 }), [])
})

test('an event that was not measured does not pass', (t) => {
  t.is(judge('canary', { error: 'refused' }).length, 1)
  t.is(judge('deployment', {}, { error: 'no server' }).length, 1)
  t.is(judge('deployment', { requests: 0 }, {}).length, 1)
})
