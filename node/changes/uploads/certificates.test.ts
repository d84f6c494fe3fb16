/** Replacements of certificates and CAs through the API: each refusal, and the harmless event that looks like it. */
import { commandLevel } from '../../state/level.ts'
import { ClusterState } from '../../state/machine/state.ts'
import 'reflect-metadata'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as x509 from '@peculiar/x509'
import type { CertificateDetail } from '../../api/contract/types.ts'
import { call, pool, putConfig, test, type World } from '../../api/testing/api.ts'
import {
  makeCertificate,
  makeRevocations,
  type MadeCertificate,
  type MakeOptions,
} from '../../traffic/certificates/testing/chain.ts'
import type { StoredCertificate } from '../../state/types.ts'
import { certificateHazards, storeHazards } from './hazards.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

let root: MadeCertificate
let other: MadeCertificate
let issuer: MadeCertificate
let leaver: MadeCertificate
let thief: MadeCertificate
test.before(async () => {
  root = await makeCertificate('Root', { ca: true })
  other = await makeCertificate('Other', { ca: true })
  issuer = await makeCertificate('Issuer', { ca: true, issuer: root })
  leaver = await makeCertificate('leaver', { issuer: root })
  thief = await makeCertificate('thief', { issuer: root })
})

async function pairFor(names: string[], options: MakeOptions = {}, ...chain: MadeCertificate[]): Promise<object> {
  const { pem, keyPem } = await makeCertificate(names[0] ?? 'none', { issuer: root, names, ...options })
  return { certificate: pem + chain.map((one) => one.pem).join(''), key: keyPem }
}
const authority = (cas: MadeCertificate[], revocations?: string): object => ({
  kind: 'authority',
  certificates: cas.map(({ pem }) => pem).join(''),
  revocations,
})

/** `ok`, or the ids and texts of the hard effects. */
async function put(world: World, target: string, body: object): Promise<string> {
  writeFileSync(join(world.directory, 'ca.key'), root.keyPem)
  const response = await call(world.api, 'PUT', `/certificates/${target}`, {
    body,
    token: await world.token('operator'),
  })
  if (response.status < 300) return 'ok'
  const { effects } = response.body as { effects?: { id: string; text: string }[] }
  return effects?.map(({ id, text }) => `${id} ${text}`).join('\n') ?? response.text
}

const detailOf = async (world: World, name: string): Promise<CertificateDetail> =>
  (await call(world.api, 'GET', `/certificates/${name}`, { token: await world.token('viewer') }))
    .body as CertificateDetail

async function serve(world: World, tls: object, more: object = {}, pools: object[] = [pool]): Promise<void> {
  const routes = ['shop.test', 'blog.test'].map((host) => ({ name: host.slice(0, 4), hosts: [host], pool: 'web' }))
  const listener = { name: 'front', address: '127.0.0.1', port: 8443, protocol: 'https', tls, routes, ...more }
  const response = await putConfig(
    world,
    { haechi: 1, pools, listeners: [listener] },
    `"${world.node.state().revision}"`,
  )
  if (response.status !== 200) throw new Error(response.text)
}

async function withClients(world: World, revocations?: string): Promise<void> {
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await world.node.submit({
    kind: 'raise-level',
    actor: { name: 'system', from: '', node: 'n1' },
    to: commandLevel,
    support,
  })
  await put(world, 'shop', await pairFor(['shop.test', 'blog.test']))
  await put(world, 'clients', authority([root], revocations))
  await serve(world, { certificates: ['shop'], clientAuth: { mode: 'required', authority: 'clients' } })
}

test('bug: another host’s certificate does not replace one in use, but a renewal does', async (t) => {
  const world = t.context
  await put(world, 'shop', await pairFor(['shop.test', 'unrouted.test']))
  await put(world, 'blog', await pairFor(['blog.test']))
  await serve(world, { certificates: ['shop', 'blog'] })
  const wrong = await pairFor(['blog.test'])
  const refusal = await put(world, 'shop', wrong)
  t.regex(refusal, /^host-without-certificate-\w+ Listener front: shop.test is left without a valid certificate[^\n]*$/)
  t.like((await detailOf(world, 'shop')).certificates, [{ subject: 'CN=shop.test' }])
  t.is(await put(world, 'shop', await pairFor(['shop.test'], { days: 5, issuer: other })), 'ok')
  t.is(await put(world, 'shop', await pairFor(['*.test'])), 'ok')
  t.is(await put(world, 'blog', await pairFor(['moved.test'])), 'ok', 'the wildcard now serves the blog')
  t.is(await put(world, `shop?accept=${refusal.split(' ')[0]}`, wrong), 'ok')
  t.is(await put(world, 'shop', await pairFor(['shop.test', 'blog.test'])), 'ok', 'a repair')
})

test('a disabled listener, and a host that is passed through, lose nothing', async (t) => {
  const world = t.context
  await put(world, 'shop', await pairFor(['shop.test', 'blog.test']))
  const routes = [{ name: 'blog', hosts: ['blog.test'], pool: 'web', passthrough: true }]
  await serve(world, { certificates: ['shop'] }, { routes, pool: 'web' })
  t.is(await put(world, 'shop', await pairFor(['shop.test'])), 'ok')
  t.regex(await put(world, 'shop', await pairFor(['other.test'])), /shop.test is left without/)
  await serve(world, { certificates: ['shop'] }, { enabled: false })
  t.is(await put(world, 'shop', await pairFor(['other.test'])), 'ok')
})

test('bug: a certificate that is not valid yet replaces a valid one only if another one serves until then', async (t) => {
  const world = t.context
  const hosts = ['shop.test', 'blog.test']
  for (const name of ['shop', 'next']) await put(world, name, await pairFor(hosts))
  await serve(world, { certificates: ['shop'] })
  const future = await pairFor(hosts, { fromDays: 1 })
  t.regex(await put(world, 'shop', future), /shop.test is left without/)
  t.is(await put(world, 'shop?dryRun=true', await pairFor(hosts, { fromDays: 5 / 86_400 })), 'ok', 'clock skew')
  await serve(world, { certificates: ['next', 'shop'] })
  t.is(await put(world, 'next', future), 'ok')
})

test('a certificate that clients would not trust is refused, also if it only takes over another one’s host', async (t) => {
  const world = t.context
  const timestamps = {
    issuer,
    extensions: [new x509.Extension('1.3.6.1.4.1.11129.2.4.2', false, new Uint8Array([4, 0]))],
  }
  const selfSigned = (...names: string[]) => pairFor(names, { issuer: undefined } as never)
  await put(world, 'shop', await selfSigned('shop.test'))
  await put(world, 'blog', await pairFor(['blog.test'], timestamps, issuer))
  await serve(world, { certificates: ['shop', 'blog'] })
  t.is(await put(world, 'shop', await selfSigned('shop.test')), 'ok')
  t.regex(await put(world, 'shop', await selfSigned('shop.test', 'blog.test')), /blog.test, because it is self-signed/)
  t.regex(await put(world, 'blog', await pairFor(['blog.test'])), /not from a public CA/)
  t.regex(
    await put(world, 'blog', await pairFor(['blog.test'], { ...timestamps, issuer: other })),
    /lacks its intermediate/,
  )
  t.is(await put(world, 'blog', await pairFor(['blog.test'], timestamps)), 'ok')
  t.like((await detailOf(world, 'blog')).certificates, [{ subject: 'CN=blog.test' }, { subject: 'CN=Issuer' }])
})

test('a pool’s client certificate can be renewed, but not replaced by another identity or a future one', async (t) => {
  const world = t.context
  for (const name of ['shop', 'lb']) await put(world, name, await pairFor([`${name}.test`]))
  const tls = { certificate: 'lb' }
  await serve(world, { certificates: ['shop'] }, {}, [{ ...pool, tls }])
  t.is(await put(world, 'lb', await pairFor(['lb.test', 'lb2.test'])), 'ok')
  t.regex(
    await put(world, 'lb', await pairFor(['shop.test'])),
    /^certificate-refused.* for lb.test, but .* for shop.test/,
  )
  t.regex(await put(world, 'lb', await pairFor(['lb.test'], { fromDays: 1 })), /not valid yet/)
  await serve(world, { certificates: ['shop'] }, {}, [{ ...pool, members: [], tls }])
  t.is(await put(world, 'lb', await pairFor(['shop.test'])), 'ok', 'the pool serves nobody')
})

test('bug: uploading a CA again keeps its revocation list, and only an accepted empty text removes it', async (t) => {
  const world = t.context
  const revocations = await makeRevocations(root, [leaver])
  await withClients(world, revocations)
  t.is(await put(world, 'clients', authority([root])), 'ok')
  t.like(await detailOf(world, 'clients'), { revocations, replaced: null })
  const second = await makeRevocations(other, [])
  t.is(await put(world, 'clients', authority([root, other], second)), 'ok')
  t.is((await detailOf(world, 'clients')).revocations, second + revocations)
  t.regex(
    await put(world, 'clients', authority([root, other], '')),
    /^guard-removed-\w+ [^\n]*loses its revocation lists[^\n]*$/,
  )
  t.is(await put(world, 'clients?accept=all', authority([root, other], '')), 'ok')
  t.is((await detailOf(world, 'clients')).revocations, '')
})

test('a CA that was replaced by mistake can be rolled back, and the mistake cannot be uploaded again', async (t) => {
  const world = t.context
  const revocations = await makeRevocations(root, [leaver])
  await withClients(world, revocations)
  t.is(await put(world, 'clients?accept=all', authority([other])), 'ok')
  const state = world.node.state()
  const aged = { ...state.certificate('clients')!, atEpochMs: Date.now() - 2 * 3_600_000 }
  const replacedCertificate = (name: string) => state.replacedCertificate(name)
  const later = {
    state: () => ({ active: state.active, certificate: (name: string) => (name === 'clients' ? aged : undefined) }),
    overviewInSlices: async () => ({ pools: [] }),
  }
  const { hazards } = await certificateHazards(revisionOf(state.document), replacedCertificate, later, [], true)
  t.like(hazards, [{ kind: 'certificate-refused' }])
  const rollBack = async () =>
    call(world.api, 'POST', '/certificates/clients/rollback', {
      token: await world.token('operator'),
      headers: { 'if-match': `"${world.node.state().certificate('clients').index}"` },
    })
  t.is((await rollBack()).status, 200)
  t.like(await detailOf(world, 'clients'), { revocations })
  t.regex((await rollBack()).text, /loses the CA CN=Root/, 'a second rollback would repeat the mistake')
  t.regex(await put(world, 'clients', authority([other])), /loses the CA CN=Root/)
  t.is(await put(world, 'clients', authority([root, other], await makeRevocations(other, []))), 'ok')
  t.regex((await rollBack()).text, /loses the CA CN=Other/, 'adding a CA was no mistake')
})

test('bug: a rollback of the upload that has repaired a CA is refused, also after a snapshot', async (t) => {
  const world = t.context
  await withClients(world, await makeRevocations(root, [leaver]))
  t.is(await put(world, 'clients?accept=all', authority([other])), 'ok')
  t.is(await put(world, 'clients?accept=all', authority([root])), 'ok')
  const token = await world.token('operator')
  const { text } = await call(world.api, 'POST', '/certificates/clients/rollback?dryRun=true', { token })
  t.regex(text, /loses the CA CN=Root/)
  const state = world.node.state()
  const restored = ClusterState.restore(state.snapshot())
  t.deepEqual([restored.certificate('clients').isReturn, restored.hash()], [true, state.hash()])
})

test('a CA that is uploaded again after a mistake gets its revocation list back', async (t) => {
  const world = t.context
  const revocations = await makeRevocations(root, [leaver])
  await withClients(world, revocations)
  t.is(await put(world, 'clients?accept=all', authority([other])), 'ok')
  t.is(await put(world, 'clients?accept=all', authority([root])), 'ok')
  t.like(await detailOf(world, 'clients'), { revocations })
})

test('a list that accepts a revoked certificate again is refused, in an upload, a rollback and a restore', async (t) => {
  const world = t.context
  const list = async (fromDays: number, ...revoked: MadeCertificate[]) =>
    authority([root], await makeRevocations(root, revoked, 7, fromDays))
  await withClients(world, await makeRevocations(root, [leaver], 7, -5))
  t.is(await put(world, 'clients', await list(-4, leaver, thief)), 'ok')
  const serial = thief.certificate.serialNumber
  const older = await put(world, 'clients', await list(-6, leaver))
  t.regex(older, new RegExp(`^guard-removed.*not newer.*1 in all.*${serial}`))
  const newer = await put(world, 'clients', await list(-3, leaver))
  t.regex(newer, /^guard-removed.*omits revoked certificates/)

  const token = await world.token('operator')
  t.is((await call(world.api, 'POST', '/certificates/clients/rollback?dryRun=true', { token })).status, 409)
  const state = world.node.state()
  const certificate = (name: string): StoredCertificate | undefined => state.replacedCertificate(name)
  const hazards = await storeHazards(revisionOf(state.document), certificate, world.node)
  t.like(hazards, [{ kind: 'guard-removed', object: 'clients' }])

  // The id of a newer list is constant, and does not let an older one pass.
  const accepting = `clients?accept=${newer.split(' ')[0]}`
  t.is(await put(world, accepting, await list(-6, leaver)), older)
  t.is(await put(world, accepting, await list(-2, thief)), 'ok')
})

test('a restore that replaces certificates keeps newer revocations, and is refused if it drops a CA', async (t) => {
  const world = t.context
  await withClients(world, await makeRevocations(root, [], 7, -5))
  const token = await world.token('administrator')
  const passphrase = 'correct horse battery'
  const made = await fetch(`${world.api.url}/api/v1/backup`, {
    method: 'POST',
    body: JSON.stringify({ passphrase }),
    headers: { 'content-type': 'application/json', authorization: `Bearer ${token}` },
  })
  const body = {
    backup: Buffer.from(await made.arrayBuffer()).toString('base64'),
    passphrase,
    replaceCertificates: true,
  }
  const restore = () =>
    call(world.api, 'POST', '/restore', { token, body, headers: { 'if-match': `"${world.node.state().revision}"` } })
  const revocations = await makeRevocations(root, [leaver], 7, -4)
  await put(world, 'clients', authority([root], revocations))
  t.is((await restore()).status, 200)
  t.like(await detailOf(world, 'clients'), { revocations })
  await put(world, 'clients', authority([root, other], await makeRevocations(other, [])))
  t.regex((await restore()).text, /hard-effects.*loses the CA CN=Other/)
})

test('an authority that would refuse the clients of one of its CAs is refused', async (t) => {
  const world = t.context
  await withClients(world)
  const expired = await makeCertificate('Expired', { ca: true, fromDays: -9, days: -1 })
  t.regex(await put(world, 'clients', authority([other])), /^certificate-refused.*loses the CA CN=Root/)
  t.is(await put(world, 'clients', authority([root, other, expired])), 'ok')
  t.is(await put(world, 'clients', authority([other, root])), 'ok')
  const empty = await makeRevocations(other, [])
  t.regex(await put(world, 'clients', authority([root, other], empty)), /CN=Root.*until its revocation list is added/)
  for (const [days, fromDays, cause] of [
    [-1, -9, /expired on/],
    [9, 1, /becomes valid/],
  ] as const)
    t.regex(
      await put(world, 'clients', authority([root, other], empty + (await makeRevocations(root, [], days, fromDays)))),
      cause,
    )
  t.is(await put(world, 'clients', authority([root, other], empty + (await makeRevocations(root, [leaver])))), 'ok')
})

test('an authority that verifies nobody can be replaced freely', async (t) => {
  const world = t.context
  await put(world, 'clients', authority([root], await makeRevocations(root, [leaver])))
  t.is(await put(world, 'clients', authority([root], '')), 'ok')
  t.is(await put(world, 'clients', authority([other])), 'ok')
})
