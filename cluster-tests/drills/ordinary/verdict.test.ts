import test from 'ava'
import { drawRounds, type DrawnEvent, type EventName } from './draw.ts'
import { figuresOf, type Evidence, type Figures } from './figures.ts'
import type { RequestRecord } from './records.ts'
import { verdict } from './verdict.ts'

const eventOf = (name: EventName): DrawnEvent => ({ ...drawRounds(1, 1, name)[0]![0]!, rate: 10 })

/** The figures of an event that lasts from 1 s to 2 s. */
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
  const evidence = { breaks: [], claims: [], alarms: [], repeatedForms: new Set<string>(), ...more }
  return figuresOf(
    { event, fromMs: 0, beganMs: 1000, endedMs: 2000, toMs: 20_000 },
    { ...evidence, requests: requests.map((request) => ({ ...usual, ...request })) },
  )
}

const clean: Figures = measure('database-away', [{}])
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
  const reset = { site: eventOf('power-off').sites[0]!.name, type: 'download', atMs: 1400, isSilent: false } as const
  t.is(measure('power-off', [{}], { breaks: [reset] }).resetMs, 400)
  t.is(measure('power-off', [{}], { breaks: [reset, { ...reset, isSilent: true }] }).resetMs, null)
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
  t.deepEqual(judge('power-off', { outageMs: 300, broken: 9, alarms: ['a/b'] }, { outageMs: 3100 }), [])
})

test('machine events have limits, even if the peer is as bad', (t) => {
  const cases: [EventName, Partial<Figures>][] = [
    ['slow-disk', { broken: 1 }],
    ['restart', { failed: 1 }],
    ['silent-switch', { alarms: ['a/b'] }],
    ['power-off', { twoHoldersMs: 5 }],
    ['pause-holder', { outageMs: 501 }],
  ]
  for (const [name, figures] of cases) t.regex(judge(name, figures, figures)[0]!, /^over the limit/, name)
  t.deepEqual(judge('restart', { broken: 20 }, { broken: 15 }), [])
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
