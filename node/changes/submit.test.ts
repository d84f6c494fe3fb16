/** Tests which changes of each kind of principal reach the log. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import type { Principal } from './authorization/principal.ts'
import { submitChange } from './submit.ts'
import { TestNode } from '../api/testing/node.ts'
import { validateDocument } from '../config/validate.ts'
import { authorize } from './authorization/authorize.ts'
import { planChange } from './plan.ts'
import { madeFrom } from './rebase.ts'
import { revisionOf } from '../config/testing/revisions.ts'

const documentOf = (parts: object): ConfigurationDocument => ({
  haechi: 1,
  vips: [],
  pools: [],
  listeners: [],
  ...parts,
})
const objectOf = (connection: string) => ({ name: connection, managedBy: `kubernetes/${connection}/Ingress` })
const userPool = { pools: [{ name: 'web', members: [] }] }

const actor = { name: 'system', from: '', node: 'n1' }
const command = { kind: 'config-apply', actor, comment: '' } as const

/** Whether a change is authorized. */
const isAllowed = (principal: Principal, before: object, after: object): boolean =>
  authorize(principal, revisionOf(documentOf(before)), revisionOf(documentOf(after))) === undefined

const member = { name: 'a', address: '192.0.2.10', port: 80 }

/** @param target the listener's pool @param state that of the only member of the pool `spare` */
function site(target: string, state = 'enabled'): ConfigurationDocument {
  const pools = [
    { name: 'web', members: [member] },
    { name: 'spare', members: [{ ...member, state }] },
  ]
  const listeners = [{ name: 'front', address: '127.0.0.1', port: 8080, protocol: 'http', pool: target }]
  return validateDocument({ pools, listeners }).document
}

/** Plans a move to the pool `spare` on revision 1. `overtake` disables that pool's member. */
async function planMove(t: ExecutionContext, more: object = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-submit-'))
  t.teardown(() => rmSync(directory, { recursive: true, force: true }))
  const node = await TestNode.create(directory, site('web'))
  const draft = { source: 'written', document: site('spare'), ...madeFrom(node.state()) } as const
  const plan = await planChange(node, { ...draft, principal: { role: 'operator' }, ...more })
  const overtake = () => node.submit({ ...command, expectRevision: 1, document: site('web', 'disabled') })
  return { node, plan, overtake }
}

test('an operator can add a pool, and a viewer cannot', (t) => {
  t.true(isAllowed({ role: 'operator' }, {}, userPool))
  t.false(isAllowed({ role: 'viewer' }, {}, userPool))
})

test('only an administrator without topic limits can change who signs in', (t) => {
  const directory = { directory: { ldap: {} } }
  const limited = { role: 'administrator', token: { topics: ['configuration'] } } as const
  t.true(isAllowed({ role: 'administrator', token: { topics: [] } }, {}, directory))
  t.false(isAllowed({ role: 'operator' }, {}, directory))
  t.false(isAllowed(limited, {}, directory))
  t.true(isAllowed(limited, {}, userPool))
})

test('a controller can add and remove its own objects, whether optional lists are empty or absent', (t) => {
  const own = [objectOf('a')]
  const managed = { pools: own, accessLists: own, authProviders: { basic: own, forward: [] } }
  for (const plain of [{}, { accessLists: [], authProviders: { basic: [], forward: [] } }]) {
    t.true(isAllowed({ controller: 'a' }, plain, managed))
    t.true(isAllowed({ controller: 'a' }, managed, plain))
  }
})

test('a controller cannot change settings, or the objects of users and other controllers', (t) => {
  for (const other of [userPool, { accessLists: [objectOf('b')] }, { directory: {} }]) {
    t.false(isAllowed({ controller: 'a' }, {}, other))
    t.false(isAllowed({ controller: 'a' }, other, {}))
  }
})

test('a viewer, and a controller outside its own objects, get no plan', async (t) => {
  for (const more of [{ principal: { role: 'viewer' } }, { principal: { controller: 'a' }, source: 'controller' }])
    t.deepEqual(Object.keys((await planMove(t, more)).plan), ['denial'])
})

test('without a base, an overtaken plan and a draft of a future revision are conflicts', async (t) => {
  const { node, plan, overtake } = await planMove(t, { base: undefined })
  await overtake()
  t.like(await submitChange(node, plan, command), { outcome: { code: 'revision-conflict' } })
  t.deepEqual((await planMove(t, { base: undefined, revision: 3 })).plan, { conflicts: [] })
})

test('an overtaken change is refused if it has a hard effect on the newer revision, unless that is accepted', async (t) => {
  for (const isAccepted of [true, false]) {
    const { node, plan, overtake } = await planMove(t, { accept: isAccepted ? ['all'] : [] })
    await overtake()
    const expected = isAccepted ? { outcome: { code: 'ok' } } : { hardEffects: [{ kind: 'pool-down' }] }
    t.like(await submitChange(node, plan, command), expected)
    t.deepEqual(node.state().document, site(isAccepted ? 'spare' : 'web', 'disabled'))
  }
})

test('an overtaken change without a hard effect is rebased', async (t) => {
  const { node, plan } = await planMove(t)
  const document = { ...site('web'), accessLists: [{ name: 'office', prefixes: ['192.0.2.0/24'] }] }
  await node.submit({ ...command, expectRevision: 1, document })
  t.like(await submitChange(node, plan, command), { outcome: { code: 'ok', revision: 3 } })
})

test('a right that is revoked between the plan and the commit stops the change', async (t) => {
  for (const isOvertaken of [false, true]) {
    const principal = { role: 'operator' }
    const { node, plan, overtake } = await planMove(t, { principal })
    if (isOvertaken) await overtake()
    principal.role = 'viewer'
    t.true('denial' in (await submitChange(node, plan, command)))
    t.is(node.state().document.listeners[0]!.pool, 'web')
  }
})
