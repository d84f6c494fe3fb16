/** Operational states through edits, files, rollbacks and merges. */
import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import { mergeDocuments } from '../change/rebase.ts'
import { revertSteps } from '../change/revert.ts'
import type { ConfigurationDocument } from '../schema/document.ts'
import { validateInput } from '../typed.ts'
import { withIntent } from './intents.ts'
import { withValue, type Path } from './paths.ts'
import { explicitDefaults, withoutFilledSwitches } from './slots.ts'
import { declaredDocument } from './states.ts'
import { revisionOf } from '../testing/revisions.ts'

const [a, b] = [1, 2].map((n) => ({ name: `web${n}`, address: `10.0.0.${n}`, port: 80 }))
const named = { name: 'app', address: 'app.test', port: 80 }
const route = { name: 'shop', hosts: ['shop.test', 'blog.test'], pool: 'shop' }
const listener = { name: 'web', address: '127.0.0.1', port: 80, routes: [route] }
const file = {
  pools: [{ name: 'shop', members: [a, b, named] }],
  listeners: [listener],
  monitors: [{ name: 'home', url: 'http://shop.test/', listener: 'web' }],
  bgp: { localAs: 65001, neighbors: [{ name: 'r', address: '10.0.1.1', remoteAs: 65000 }] },
}

function read(value: object) {
  const result = validateInput(value)
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result
}
const valid = (value: object): ConfigurationDocument => read(value).document
let clock = 0
const edit = (active: ConfigurationDocument, path: Path, value: unknown) =>
  valid(
    withIntent(valid(withValue(active, path, value)), active, { kind: 'edit', author: 'olga', sinceEpochMs: ++clock }),
  )
const apply = (active: ConfigurationDocument, value: object) => {
  const { document, explicit } = read(value)
  return valid(withIntent(document, active, { kind: 'file', explicit }))
}
const rollBack = (active: ConfigurationDocument, target: ConfigurationDocument) =>
  valid(withIntent(target, active, { kind: 'rollback' }))
const marks = ({ operationalState = [] }: ConfigurationDocument) =>
  operationalState.map(({ name, state }) => `${name} ${state}`)
const members = (...list: unknown[]) => withValue(file, ['pools', 0, 'members'], list)
const states = ({ pools }: ConfigurationDocument) => pools[0]!.members.map(({ state }) => state)

const start = valid(file)
const drainPath = ['pools', 0, 'members', 0, 'state']
const drained = edit(start, drainPath, 'drain')
const closedSite = { name: 'shop-test', hosts: ['shop.test'], maintenance: { allow: ['10.9.0.0/16'] } }
const closed = edit(start, ['sites'], [closedSite])

const kinds: readonly (readonly [mark: string, path: Path, value: unknown])[] = [
  [
    'pools/shop/members/web1/state drain',
    ['pools', 0, 'members', 0],
    { ...a, state: 'drain', disableAt: '2030-01-01T00:00:00Z' },
  ],
  ['pools/shop/members/web1/state disabled', drainPath, 'disabled'],
  [
    'pools/shop/members/app/overrides/app@10.0.0.9/state drain',
    ['pools', 0, 'members', 2, 'overrides'],
    [{ name: 'app@10.0.0.9', state: 'drain' }],
  ],
  ['servers/10.0.0.1/state drain', ['servers'], [{ address: '10.0.0.1', state: 'drain' }]],
  [
    'servers/unix:%2Frun%2Fapp.sock/state disabled',
    ['servers'],
    [{ address: 'unix:/run/app.sock', state: 'disabled' }],
  ],
  ['pools/shop/maintenance maintenance', ['pools', 0, 'maintenance'], { enabled: true }],
  ['sites/shop-test/maintenance maintenance', ['sites'], [closedSite]],
  ['listeners/web/routes/shop/maintenance maintenance', ['listeners', 0, 'routes', 0, 'maintenance'], {}],
  ['listeners/web/enabled disabled', ['listeners', 0, 'enabled'], false],
  ['listeners/web/routes/shop/enabled disabled', ['listeners', 0, 'routes', 0, 'enabled'], false],
  ['listeners/web/ban bans', ['listeners', 0, 'ban'], {}],
  ['bgp/nodes/n1/drain drain', ['bgp', 'nodes'], [{ name: 'n1', drain: true }]],
  ['monitors/home/enabled disabled', ['monitors', 0, 'enabled'], false],
]

for (const [mark, path, value] of kinds) {
  test(`${mark}: set by an edit, it outlasts files and rollbacks, and is not exported`, (t) => {
    const active = edit(start, path, value)
    t.deepEqual(marks(active), [mark])
    t.deepEqual(declaredDocument(active), start)
    t.deepEqual(apply(active, file), active)
    t.deepEqual(apply(active, active), active)
    t.deepEqual(rollBack(active, start), active)
    t.deepEqual(rollBack(start, active), start, 'a rollback does not bring an ended state back')
    t.deepEqual(rollBack(valid({}), active), active, 'a new cluster takes it from a backup')
    const retried = (document: object) => withValue(document, ['pools', 0, 'retries'], 7)
    t.deepEqual(apply(active, retried(file)), valid(retried(active)))
    for (const [mine, theirs] of [
      [active, valid(retried(file))],
      [valid(retried(file)), active],
    ] as const)
      t.deepEqual({ ...mergeDocuments(start, mine, theirs) }, { document: valid(retried(active)), conflicts: [] })
  })

  test(`${mark}: declared by a file, it goes with the file`, (t) => {
    const active = apply(start, withValue(file, path, value))
    t.deepEqual(marks(edit(active, ['pools', 0, 'retries'], 7)), [])
    t.deepEqual(apply(active, file), start)
  })
}

test('a file that writes the switch ends the state', (t) => {
  t.deepEqual(apply(drained, members({ ...a, state: 'enabled' }, b, named)), start)
  t.deepEqual(marks(apply(drained, members({ ...a, state: 'disabled' }, b))), [])
  t.deepEqual(marks(apply(closed, { ...file, sites: [{ ...closedSite, maintenance: false }] })), [])
  const pool = edit(start, ['pools', 0, 'maintenance'], { enabled: true })
  t.deepEqual(marks(apply(pool, withValue(file, ['pools', 0, 'maintenance'], { enabled: false }))), [])
  t.like(apply(pool, withValue(file, ['pools', 0, 'maintenance'], { body: 'x' })).pools[0]!.maintenance, {
    enabled: true,
    body: 'x',
  })
})

test('a page that a file keeps for later does not end the maintenance, and can be changed during it', (t) => {
  const withPage = (body: string) => ({ ...file, sites: [{ ...closedSite, maintenance: { enabled: false, body } }] })
  const active = edit(valid(withPage('old')), ['sites', 0, 'maintenance'], { allow: ['10.9.0.0/16'], body: 'old' })
  t.deepEqual(apply(active, withPage('old')), active)
  const next = apply(active, withPage('new'))
  t.deepEqual(next.sites![0]!.maintenance, { allow: ['10.9.0.0/16'], body: 'new' })
  t.deepEqual(declaredDocument(next), valid(withPage('new')))
})

test('the settings that an ended maintenance keeps are no drift', (t) => {
  const open = edit(closed, ['sites', 0, 'maintenance', 'enabled'], false)
  t.deepEqual(marks(open), ['sites/shop-test/maintenance undefined'])
  t.deepEqual(apply(open, file), open)
  t.deepEqual(declaredDocument(open), start)
})

test('a drain follows its server through renames, and ends with its member', (t) => {
  const renamed = {
    pools: [
      {
        name: 'store',
        members: [
          { ...b, name: 'web1' },
          { ...a, name: 'web2' },
        ],
      },
    ],
  }
  t.deepEqual(marks(apply(drained, renamed)), ['pools/store/members/web2/state drain'])
  t.deepEqual(states(apply(drained, members({ ...b, name: 'web1' }))), ['enabled'])
  t.deepEqual(states(apply(drained, members({ ...a, port: 81 }, b))), ['drain', 'enabled'])
  const removed = apply(drained, members(b))
  t.deepEqual(apply(removed, file), start)
  t.deepEqual(rollBack(removed, drained), drained)
  t.deepEqual(edit(drained, ['pools', 0, 'members', 0, 'name'], 'one').operationalState, [
    { ...drained.operationalState![0], name: 'pools/shop/members/one/state' },
  ])
})

test('the state of a discovered member follows its source, and ends when that becomes an address', (t) => {
  const active = edit(start, kinds[2]![1], kinds[2]![2])
  t.deepEqual(marks(apply(active, members({ ...named, name: 'api' }))), [
    'pools/shop/members/api/overrides/api@10.0.0.9/state drain',
  ])
  t.deepEqual(marks(apply(active, members({ ...named, address: '10.0.0.9' }))), [])
})

test('a maintenance moves between a site of the file and an entry of its own, and ends with the routes', (t) => {
  const declared = apply(closed, { ...file, sites: [{ name: 'shop', hosts: ['shop.test'], maxRequestBodyBytes: 9 }] })
  t.deepEqual(marks(declared), ['sites/shop/maintenance maintenance'])
  t.deepEqual(apply(declared, file).sites, [{ ...closedSite, name: 'shop' }])
  t.is(apply(closed, withValue(file, ['listeners', 0, 'routes', 0, 'hosts'], ['blog.test'])).sites, undefined)
})

test('an added member waits for a command, but other added objects declare their states', (t) => {
  t.deepEqual(marks(edit(valid(members(b)), ['pools', 0, 'members'], [b, { ...a, state: 'disabled' }])), [
    'pools/shop/members/web1/state disabled',
  ])
  t.deepEqual(
    marks(edit(valid({}), [], withValue(members({ ...a, state: 'disabled' }), ['listeners', 0, 'enabled'], false))),
    [],
  )
})

test('a client cannot write marks', (t) => {
  t.deepEqual(marks(apply(start, drained)), [])
  const forged = [{ name: 'pools/shop/members/web1/state', author: 'anna', sinceEpochMs: 0 }]
  t.deepEqual(edit(drained, ['operationalState'], forged), drained)
})

test('concurrent commands for different members are merged, and one for a removed member conflicts', (t) => {
  const other = edit(drained, ['pools', 0, 'members', 1, 'state'], 'drain')
  const { document, conflicts } = mergeDocuments(drained, edit(drained, drainPath, 'enabled'), other)
  t.deepEqual(
    [conflicts, marks(document), states(document)],
    [[], ['pools/shop/members/web2/state drain'], ['enabled', 'drain', 'enabled']],
  )
  t.deepEqual(mergeDocuments(start, drained, valid(members(b))).conflicts, ['pools/shop/members/web1/state'])
  t.deepEqual(mergeDocuments(start, valid(members(b)), drained), { document: valid(members(b)), conflicts: [] })
})

test('a complete document for a request has only the switches that its file writes', (t) => {
  const { document, explicit } = read(members({ ...a, state: 'enabled' }, b))
  t.deepEqual(explicitDefaults(withoutFilledSwitches(document, explicit)), ['pools/0/members/0/state'])
})

test('the revert of a rename keeps a later drain, and that of a drain conflicts with a later disable', (t) => {
  const renamed = valid(members({ ...a, name: 'one' }, b, named))
  const reverted = atOnce(revertSteps(start, renamed, revisionOf(edit(renamed, drainPath, 'drain'))))
  t.deepEqual(reverted.ok && marks(reverted.document), ['pools/shop/members/web1/state drain'])
  t.false(atOnce(revertSteps(start, drained, revisionOf(edit(drained, drainPath, 'disabled')))).ok)
})
