/** Objects of a Kubernetes controller are read-only, and survive every change that keeps the controller. */
import { generateKeyPairSync } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { validateDocument } from '../../../config/validate.ts'
import { commandLevel } from '../../../state/level.ts'
import { call, document, listener, problemOf, putConfig, test, type World } from '../../testing/api.ts'

const controller = { addressPool: ['192.0.2.100'] }
const connection = { name: 'prod', url: 'https://127.0.0.1:1' }
const written = { ...document, discovery: { kubernetes: [{ ...connection, controller }] } }
const managedBy = 'kubernetes/prod/Service/shop/web'

const tag = ({ node }: World): string => `"${node.state().revision}"`
const managedNames = ({ node }: World): string[] => {
  const { vips, pools, accessLists = [] } = node.state().document
  return [...vips, ...pools, ...accessLists].filter((one) => one.managedBy !== undefined).map(({ name }) => name)
}
const send = async (world: World, method: string, path: string, body?: unknown) =>
  call(world.api, method, path, {
    body,
    token: await world.token('administrator'),
    headers: { 'if-match': tag(world) },
  })

const actor = { name: 'system:kubernetes', from: '', node: '' }

async function enableController(world: World): Promise<void> {
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await world.node.submit({ kind: 'raise-level', actor, to: commandLevel, support })
  await putConfig(world, written, tag(world), 'administrator')
}

/** Applies `written`, and then what a controller would add. Returns the revision before that. */
async function prepare(world: World): Promise<number> {
  await enableController(world)
  const { document: own, revision } = world.node.state()
  const added = validateDocument({
    ...own,
    vips: [{ name: 'k8s-vip', address: '192.0.2.100', managedBy }],
    pools: [...own.pools, { name: 'k8s-pool', managedBy }],
    accessLists: [{ name: 'k8s-list', managedBy }],
  }) as { document: ConfigurationDocument }
  await world.node.submit({
    kind: 'config-apply',
    actor,
    expectRevision: revision,
    document: added.document,
    comment: '',
  })
  return revision
}

test('managed objects cannot be edited, removed, added or used', async (t) => {
  await prepare(t.context)
  const refused = async (pattern: RegExp, method: string, path: string, body?: unknown): Promise<void> => {
    t.regex(problemOf(t, await send(t.context, method, path, body), 422, 'invalid-document').detail, pattern)
  }
  const readOnly = /"k8s-pool" is managed by kubernetes\/prod\/Service\/shop\/web and is read-only/
  await refused(readOnly, 'PUT', '/pools/k8s-pool', { managedBy, retries: 5 })
  await refused(readOnly, 'PUT', '/pools/k8s-pool', {})
  await refused(readOnly, 'PATCH', '/config', { pools: [{ name: 'k8s-pool' }] })
  await refused(readOnly, 'DELETE', '/pools/k8s-pool')
  await refused(/only a Kubernetes controller/, 'PUT', '/pools/new', { managedBy })
  await refused(/cannot be used by another listener/, 'PUT', '/listeners/front', { ...listener, pool: 'k8s-pool' })
  await refused(/k8s-vip|mine/, 'PUT', '/config', { ...written, vips: [{ name: 'mine', address: '192.0.2.100' }] })
  const certificate = await send(t.context, 'PUT', '/certificates/k8s-secret-shop-tls-0123456789ab', { key: 'x' })
  t.regex(problemOf(t, certificate, 422, 'invalid-certificate').detail, /change the Secret/)
})

test('a complete file, pruning, a rollback and a restore keep managed objects', async (t) => {
  const world = t.context
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  writeFileSync(join(world.directory, 'ca.key'), privateKey.export({ type: 'pkcs8', format: 'pem' }))
  await enableController(world)
  const passphrase = 'a passphrase that is long enough'
  const backup = await fetch(`${world.api.url}/api/v1/backup`, {
    method: 'POST',
    headers: { authorization: `Bearer ${await world.token('administrator')}`, 'content-type': 'application/json' },
    body: JSON.stringify({ passphrase }),
  }).then(async (response) => Buffer.from(await response.arrayBuffer()).toString('base64'))
  const toRevision = await prepare(world)
  const prepared = world.node.state().document
  t.like((await send(world, 'POST', '/config/validate', written)).body, { valid: true })
  t.like((await send(world, 'PUT', '/config', written)).body, { changed: false })
  t.like((await send(world, 'PUT', '/config', prepared)).body, { changed: false })
  t.like((await send(world, 'PATCH', '/config?prune=k8s-*', {})).body, { changed: false })
  t.like((await send(world, 'POST', '/config/rollback', { toRevision })).body, { changed: false })
  for (const [path, body] of [
    ['/config/rollback', { toRevision }],
    ['/restore', { backup, passphrase }],
  ] as const) {
    t.like((await send(world, 'PUT', '/pools/more', {})).body, { changed: true })
    t.deepEqual(managedNames(world), ['k8s-vip', 'k8s-pool', 'k8s-list'])
    const response = await send(world, 'POST', path, body)
    t.is(response.status, 200, response.text)
    t.deepEqual(world.node.state().document, prepared)
  }
})

test('removing the controller removes its objects, and a rollback does not bring stale ones back', async (t) => {
  const world = t.context
  const toRevision = (await prepare(world)) + 1
  t.like((await send(world, 'GET', '/kubernetes')).body, { controllers: [{ connection: 'prod' }] })
  t.is((await send(world, 'PATCH', '/config?accept=all', { discovery: { kubernetes: [connection] } })).status, 200)
  t.deepEqual(managedNames(world), [])
  t.deepEqual((await send(world, 'GET', '/kubernetes')).body, { controllers: [] })
  t.like((await send(world, 'POST', '/config/rollback', { toRevision })).body, { changed: true })
  t.deepEqual(managedNames(world), [])
})
