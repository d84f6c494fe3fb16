/**
 * Rehearses a release that renames a field: `description` of a VIP becomes `label`. The schema and the table of steps are
 * edited as they are loaded, so the product is imported only afterwards.
 */
import { generateKeyPairSync, hash } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { join } from 'node:path'

const step = `
const withKey = (object: Fields, from: string, to: string): Fields =>
  Object.fromEntries(Object.entries(object).map(([key, value]) => [key === from ? to : key, value]))
const renamed = (from: string, to: string) => (document: Fields): Fields =>
  Array.isArray(document.vips) && document.vips.some((vip) => from in vip)
    ? { ...document, vips: document.vips.map((vip) => withKey(vip, from, to)) }
    : document
const steps: readonly Step[] = [{ up: renamed('description', 'label'), down: renamed('label', 'description') }, `

const edits = [
  ['/config/schema/document.ts', /(?<=export const Vip = [^]*?)description(?=: Description)/, 'label'],
  ['/config/format/migrate.ts', 'const steps: readonly Step[] = [', step],
]

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context)
    const [, find, replacement] = edits.find(([file]) => url.split('?')[0].endsWith(file)) ?? []
    return find === undefined ? loaded : { ...loaded, source: String(loaded.source).replace(find, replacement) }
  },
})

const { call, putConfig, test } = await import('../../api/testing/api.ts')
const { makeBackup } = await import('../../operations/backup/make.ts')
const { ClusterState } = await import('../../state/machine/state.ts')
const { Sealer } = await import('../../traffic/certificates/seal.ts')

const actor = { name: 'system', from: '', node: 'n1' }
const vip = { name: 'main', description: '', address: '127.0.0.100', mode: 'active-passive', interface: '' }
const oldDocument = (description) => ({ haechi: 1, vips: [{ ...vip, description }], pools: [], listeners: [] })
const oldHash = (description) => hash('sha256', JSON.stringify(oldDocument(description)))
const ifMatch = ({ revision }) => `"${revision}"`
const labelOf = ({ document }) => document.vips[0].label

function raise(node, to) {
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel: to, version: '' }))
  return node.submit({ kind: 'raise-level', actor, to, support })
}

async function withOldEntry(node) {
  await raise(node, 10)
  await node.submit({ kind: 'config-apply', actor, expectRevision: 1, document: oldDocument('log'), comment: '' })
  return node.state()
}

test('an old log and its snapshot load with the new name, and keep their text', async (t) => {
  const state = await withOldEntry(t.context.node)
  for (const one of [state, ClusterState.restore([...state.snapshot()])]) {
    t.is(labelOf(one), 'log')
    t.is(one.current.hash, oldHash('log'))
  }
})

test('an old file is applied, and the cluster stores the old name until its upgrade is finished', async (t) => {
  const state = await withOldEntry(t.context.node)
  await raise(t.context.node, 11)
  const file = (text) => `vips: [{name: main, address: 127.0.0.100, description: ${text}}]`
  const put = (text) =>
    putConfig(t.context, file(text), ifMatch(state), 'operator', { 'content-type': 'application/yaml' })
  t.is((await put('before')).status, 200)
  t.deepEqual([labelOf(state), state.current.hash], ['before', oldHash('before')])
  await raise(t.context.node, 12)
  t.is((await put('after')).status, 200)
  t.deepEqual([labelOf(state), state.current.hash], ['after', hash('sha256', JSON.stringify(state.document))])
})

test('a rollback returns to a revision that has the old name', async (t) => {
  const state = await withOldEntry(t.context.node)
  await raise(t.context.node, 11)
  await putConfig(t.context, { haechi: 1 }, ifMatch(state))
  const request = {
    body: { toRevision: 2 },
    token: await t.context.token('operator'),
    headers: { 'if-match': ifMatch(t.context.node.state()) },
  }
  t.is((await call(t.context.api, 'POST', '/config/rollback', request)).status, 200)
  t.deepEqual([labelOf(state), state.revision], ['log', 4])
})

test('an old backup is restored with the new name', async (t) => {
  const { node, api, token } = t.context
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const key = privateKey.export({ type: 'pkcs8', format: 'pem' })
  writeFileSync(join(node.directory, 'ca.key'), key)
  await raise(node, 11)
  const state = Object.defineProperty(ClusterState.restore([...node.state().snapshot()]), 'document', {
    value: oldDocument('backup'),
  })
  const passphrase = 'correct horse battery'
  const source = { state, sealer: new Sealer(key), directory: node.directory, version: '0.7.0', live: [] }
  const body = { backup: (await makeBackup(source, passphrase)).file.toString('base64'), passphrase }
  const request = {
    body,
    token: await token('administrator'),
    headers: { 'if-match': ifMatch(t.context.node.state()) },
  }
  t.is((await call(api, 'POST', '/restore', request)).status, 200)
  t.is(labelOf(node.state()), 'backup')
})
