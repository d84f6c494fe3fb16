/** Scope, plan and judge together, on the status reports of a simulated node. */
import test from 'ava'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { validateDocument } from '../../config/validate.ts'
import { atOnce } from '../../base/slices/steps.ts'
import { failedMembers, Rows, type Report } from './counts.ts'
import { Judge } from './judge.ts'
import { Baseline, type GuardPlan } from './plan.ts'
import { touchedBy } from './scope.ts'

const names = ['small', 'big']
const checked = validateDocument({
  pools: [...names, 'canary'].map((name) => ({ name, members: [{ name: 'a', address: '192.0.2.1', port: 80 }] })),
  accessLists: [{ name: 'bad', prefixes: ['198.51.100.0/24'] }],
  listeners: [
    {
      name: 'web',
      address: '192.0.2.9',
      port: 80,
      deny: ['bad'],
      routes: names.map((name) => ({ name, hosts: [`${name}.example`], pool: name })),
    },
  ],
})
if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
const base = checked.document

type Edit = (document: ConfigurationDocument) => unknown
const movePort: Edit = ({ pools }) => (pools[0]!.members[0]!.port = 81)
const editSmallRoute: Edit = ({ listeners }) => (listeners[0]!.routes[0]!.pool = 'big')
const addCanary: Edit = ({ listeners }) =>
  Object.assign(listeners[0]!.routes[0]!, {
    pool: undefined,
    pools: [
      { pool: 'small', weight: 99 },
      { pool: 'canary', weight: 1 },
    ],
  })
const editListener: Edit = ({ listeners }) => (listeners[0]!.maxHeaders = 50)

/** One second of the small site's traffic. The big site has 10,000 requests, of which `bigErrors` fail. */
const quiet = {
  ok: 0,
  slow: 0,
  canary: 0,
  errors: 0,
  refused: 0,
  notFound: 0,
  retried: 0,
  noRoute: 0,
  bigErrors: 0,
  big: 10_000,
}
type Second = Partial<typeof quiet> & {
  readonly restarts?: boolean
  readonly isDown?: boolean
  readonly bindError?: string
}

/** The harm found, or else the outcome. */
function judged(
  edit: Edit,
  before: Second | ((second: number) => Second),
  after: (second: number) => Second,
  seconds = 20,
  options: Parameters<Baseline['plan']>[2] = {},
): string {
  const earlier = typeof before === 'function' ? before : () => before
  let totals = { ...quiet, big: 0 }
  let startedEpochMs = 0
  const report = (second: Second, revisionInForce: number): Report => {
    if (second.restarts === true) [totals, startedEpochMs] = [{ ...quiet, big: 0 }, startedEpochMs + 1]
    for (const key of Object.keys(quiet) as (keyof typeof quiet)[]) totals[key] += second[key] ?? quiet[key]
    const { ok, slow, canary, errors, refused, notFound, retried, noRoute, big, bigErrors } = totals
    const small = ok + errors + refused + notFound
    const web = {
      name: 'web',
      requestsTotal: small + big + noRoute,
      responsesTotal: [0, ok, 0, refused + notFound + noRoute, errors + bigErrors],
    } as const
    const routes = [
      {
        name: 'small',
        requestsTotal: small,
        errorsTotal: refused,
        slowTotal: [slow, slow],
        serverErrorsTotal: errors,
        clientErrorsTotal: refused + notFound,
        redirectedOrRefusedTotal: refused,
      },
      { name: 'big', requestsTotal: big, errorsTotal: 0, serverErrorsTotal: bigErrors },
    ]
    const unused = {
      connections: 0,
      connectionsTotal: 0,
      bytesInTotal: 0,
      bytesOutTotal: 0,
      active: 0,
      healthSinceEpochMs: 0,
      lastProbe: '',
    }
    return {
      id: 'n1',
      startedEpochMs,
      revisionInForce,
      listeners: [{ ...unused, ...web, routes, errorsTotal: { 'no-route': noRoute }, error: second.bindError ?? '' }],
      services: [
        { ...web, kind: 'listener', serverErrorsTotal: errors + bigErrors },
        {
          kind: 'pool',
          name: 'canary',
          requestsTotal: canary,
          serverErrorsTotal: canary,
          responsesTotal: [0, 0, 0, 0, canary],
        },
      ],
      members: [
        {
          ...unused,
          pool: 'small',
          member: 'a@192.0.2.1',
          requestsTotal: small,
          connectFailuresTotal: retried,
          errorsTotal: 0,
          health: second.isDown === true ? 'down' : 'up',
        },
      ],
    }
  }
  const baseline = new Baseline()
  for (let second = 0; second < 100; second++) baseline.add([report(earlier(second), 1)], second * 1000)
  const next = structuredClone(base)
  edit(next)
  const plan = atOnce(baseline.plan(atOnce(touchedBy(base, next)), [report(earlier(100), 1)], options))
  const judge = new Judge(JSON.parse(plan) as GuardPlan, 2)
  for (let second = 0; second < seconds; second++) atOnce(judge.sample([new Rows(report(after(second), 2))]))
  return judge.harm?.text ?? judge.result().outcome
}

const good = { ok: 5 }
const cases: readonly (readonly [title: string, edit: Edit, before: Second, after: Second, expected: RegExp])[] = [
  [
    'errors of a small site beside a big one',
    movePort,
    good,
    { errors: 5 },
    /^route web\/small: 100% of 15 .*before: 0%/,
  ],
  [
    'errors among many refusals',
    editSmallRoute,
    { ok: 5, refused: 500 },
    { errors: 5, refused: 500 },
    /web\/small: 100% of 15 /,
  ],
  [
    'the end of a flood of refusals',
    editSmallRoute,
    { ok: 8, errors: 2, refused: 500 },
    { ok: 8, errors: 2 },
    /^passed/,
  ],
  ['errors of an untouched site', movePort, good, { ok: 5, bigErrors: 10_000 }, /^passed/],
  ['a site that was failing before', movePort, { ok: 5, errors: 5 }, { ok: 4, errors: 6 }, /^passed/],
  ['no traffic', movePort, {}, {}, /^not-assessed/],
  ['failures that retries hide', movePort, good, { ok: 5, retried: 2 }, /attempts at the changed members/],
  ['a member that goes down without traffic', movePort, {}, { isDown: true }, /down or ejected/],
  ['a member that was down before', movePort, { isDown: true }, { isDown: true }, /^not-assessed/],
  ['a listener setting that refuses one site', editListener, good, { ok: 4, refused: 1 }, /web\/small: 20% .* refused/],
  ['a scanner during a change of the listener', editListener, good, { ok: 5, notFound: 50 }, /^passed/],
  [
    'a changed access list',
    ({ accessLists }) => (accessLists![0]!.prefixes = ['0.0.0.0/0']),
    good,
    { refused: 5 },
    /refused/,
  ],
  [
    'a removed route with traffic',
    ({ listeners }) => listeners[0]!.routes.shift(),
    good,
    { noRoute: 5 },
    /found no route/,
  ],
  [
    'a removed route without traffic',
    ({ listeners }) => listeners[0]!.routes.shift(),
    {},
    { noRoute: 5 },
    /^not-assessed/,
  ],
  [
    'a moved listener that loses its clients',
    ({ listeners }) => (listeners[0]!.port = 81),
    good,
    { big: 0 },
    /traffic stopped/,
  ],
  [
    'a port that is taken',
    ({ listeners }) => (listeners[0]!.port = 81),
    good,
    { ok: 5, bindError: 'in use' },
    /cannot listen/,
  ],
  [
    'bug: a canary that fails its 1% of a noisy route',
    addCanary,
    { ok: 97, errors: 3 },
    { ok: 96, errors: 4, canary: 1 },
    /^pool canary: 100%/,
  ],
  [
    'a canary that also failed an earlier attempt',
    addCanary,
    { ok: 96, errors: 4, canary: 1 },
    { ok: 96, errors: 4, canary: 1 },
    /^pool canary/,
  ],
  ['bug: a small site that falls silent', editListener, good, {}, /^route web\/small: its traffic stopped/],
  ['a site that becomes slow', movePort, good, { ok: 5, slow: 4 }, /80% of 40 responses took longer than 300ms/],
  ['a site that was slow before', movePort, { ok: 5, slow: 2 }, { ok: 5, slow: 5 }, /^passed/],
  ['clients that pause', editListener, good, { big: 0 }, /^not-assessed/],
]
for (const [title, edit, before, after, expected] of cases)
  test(
    title,
    (t) =>
      void t.regex(
        judged(edit, before, () => after),
        expected,
      ),
  )

test('one burst of errors, or one error in little traffic, causes no rollback', (t) => {
  t.is(
    judged(movePort, good, (second) => (second === 4 ? { errors: 200 } : good)),
    'passed',
  )
  t.is(
    judged(movePort, good, (second) => (second === 4 ? { errors: 1 } : {})),
    'not-assessed',
  )
})

test('a restart of the node neither hides nor invents errors', (t) => {
  t.is(
    judged(movePort, { ok: 5, errors: 1 }, (second) => ({ ok: 5, errors: 1, restarts: second === 2 })),
    'passed',
  )
  t.regex(
    judged(movePort, good, (second) => ({ errors: 5, restarts: second === 2 })),
    /100% of 15/,
  )
})

test('a long good start does not hide a late failure', (t) => {
  t.regex(
    judged(movePort, good, (second) => (second < 600 ? good : { errors: 5 }), 610),
    /failed/,
  )
})

test('bug: a quiet site that fails every request after the change does not pass its guard', (t) => {
  // 12 requests before the change and 11 after it are too few for the z-test.
  t.regex(
    judged(editSmallRoute, { ok: 0.12 }, () => ({ errors: 1 }), 12),
    /route web\/small.*100%/,
  )
  t.is(
    judged(editSmallRoute, { ok: 0.12 }, () => ({ refused: 1 }), 12),
    'not-assessed',
  )
  t.is(
    judged(editSmallRoute, { ok: 10 }, (second) => ({ errors: second === 5 ? 50 : 0, big: 0 })),
    'not-assessed',
  )
})

test('a busy site that passes does not cover for a quiet one that failed too briefly for a rollback', (t) => {
  t.is(
    judged(editListener, good, (second) => (second === 4 || second === 5 ? { errors: 6 } : {})),
    'not-assessed',
  )
})

test('bug: the silence after one page load on a quiet site is no harm', (t) => {
  t.is(
    judged(
      editListener,
      (second) => ({ ok: second === 94 ? 80 : 0 }),
      () => ({}),
      120,
    ),
    'passed',
  )
})

test('bug: a short silence is harm for a site that loses its certificate, and for no other', (t) => {
  const outcome = (route: string) => judged(editListener, { ok: 1 }, () => ({}), 12, { uncovered: new Set([route]) })
  t.regex(outcome('web/small'), /^route web\/small: its traffic stopped/)
  t.is(outcome('web/big'), 'passed')
})

test('bug: an added database standby is not a failed member, unless no member is up', (t) => {
  const failedBeside = (health: string): string[] => {
    const members = [
      { pool: 'db', member: 'a', health },
      { pool: 'db', member: 'b', health: 'down', standby: true },
    ]
    return failedMembers({ kind: 'members', owner: 'db', names: ['b'] }, [new Rows({ members } as Report)])
  }
  t.deepEqual([failedBeside('up'), failedBeside('down')], [[], ['b']])
})

test("bug: a scanner's intended refusals cause no rollback, but the refusal of users still does", (t) => {
  const outcome = (refused: number, route: string, perSecond: number): string =>
    judged(editSmallRoute, { ok: 100 }, () => ({ ok: 100 - refused, refused }), 20, {
      intended: [{ route, perSecond }],
    })
  t.is(outcome(30, 'web/small', 30), 'passed')
  for (const harm of [outcome(30, 'web/big', 30), outcome(70, 'web/small', 30), outcome(100, 'web/small', 500)])
    t.regex(harm, /web\/small.*refus/)
})
