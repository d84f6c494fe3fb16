/** Tests the certificate routes: uploads, refusals, and that private keys are never returned. */
import 'reflect-metadata'
import { generateKeyPairSync, X509Certificate } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as x509 from '@peculiar/x509'
import { ocspRequest } from '../../../traffic/certificates/ocsp-messages.ts'
import { ocspFactsOf } from '../../../traffic/certificates/ocsp.ts'
import { Sealer } from '../../../traffic/certificates/seal.ts'
import {
  dayMs,
  makeCertificate,
  makeRevocations,
  type MadeCertificate,
} from '../../../traffic/certificates/testing/chain.ts'
import { respond } from '../../../traffic/certificates/testing/responder.ts'
import { commandLevel } from '../../../state/level.ts'
import { call, document, pool, problemOf, putConfig, test, type World } from '../../testing/api.ts'
import type { AuditView, CertificateDetail, CertificateResult, CertificateView } from '../../contract/types.ts'
import { skipIf, whyNoPrograms } from '../../../../vip/testing/prerequisites.ts'

let root: MadeCertificate
let web: MadeCertificate
test.before(async () => {
  root = await makeCertificate('Root', { ca: true })
  web = await makeCertificate('web', { issuer: root, names: ['www.example.org'] })
})

/** As after `haechi init`: the level of this version, and the CA's key in the directory. */
async function ready(world: World): Promise<Sealer> {
  const caKey = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({
    type: 'pkcs8',
    format: 'pem',
  }) as string
  writeFileSync(join(world.directory, 'ca.key'), caKey)
  await world.node.submit({
    kind: 'raise-level',
    actor: { name: 'system', from: '', node: 'n1' },
    to: commandLevel,
    support: ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' })),
  })
  return new Sealer(caKey)
}

const put = async (world: World, name: string, body: object, headers: Record<string, string> = {}) =>
  call(world.api, 'PUT', `/certificates/${name}`, { body, headers, token: await world.token('operator') })
const pairOf = (made: MadeCertificate) => ({ certificate: made.pem, key: made.keyPem })

test('a key pair is stored, listed and read; its private key is encrypted and never returned', async (t) => {
  const world = t.context
  const sealer = await ready(world)
  const answer = await put(world, 'web', pairOf(web))
  t.is(answer.status, 201, answer.text)
  const { certificate, warnings } = answer.body as CertificateResult
  t.like(certificate, {
    name: 'web',
    kind: 'key-pair',
    state: 'ok',
    usedBy: [],
    ocsp: null,
    certificates: [{ subject: 'CN=web', issuer: 'CN=Root', names: ['www.example.org'], keyType: 'EC P-256' }],
  })
  t.regex(warnings[0]!, /lacks the issuer's certificate/)
  t.is(answer.headers.get('etag'), `"${certificate.version}"`)
  const token = await world.token('viewer')
  const list = await call(world.api, 'GET', '/certificates', { token })
  t.deepEqual(list.body, [certificate])
  const one = await call(world.api, 'GET', '/certificates/web', { token })
  t.like(one.body as CertificateDetail, { name: 'web', pem: web.pem, revocations: '' })
  t.is(one.headers.get('etag'), `"${certificate.version}"`)
  const stored = world.node.state().certificate('web')!
  t.is(
    stored.kind === 'key-pair' && Buffer.from(sealer.open({ keyPair: 'web' }, stored.sealedKey)!).toString(),
    web.keyPem,
  )
  // The key must not be in responses, the log, the audit log or the replicated data.
  const secret = web.keyPem.split('\n')[1]!
  const audit = await call(world.api, 'GET', '/audit', { token })
  for (const text of [
    answer.text,
    list.text,
    one.text,
    audit.text,
    world.log.join(),
    Buffer.concat([...world.node.state().snapshot()]).toString('latin1'),
    JSON.stringify(world.node.commands),
  ])
    t.false(text.includes(secret))
  t.false(JSON.stringify(world.node.commands).includes(JSON.stringify([...Buffer.from(secret)]).slice(1, 60)))
  const entry = (audit.body as AuditView[]).find(({ action }) => action === 'certificate.put')!
  t.is(entry.actor.name, 'olga')
  t.regex(entry.detail, /^key pair web added\nCN=web, SHA-256 [0-9a-f]{64}\nuntil \d{4}-\d\d-\d\d$/)
})

test('a certificate is replaced with the same or a new key, but not with a stale version or another kind', async (t) => {
  const world = t.context
  await ready(world)
  const first = (await put(world, 'web', pairOf(web))).headers.get('etag')!
  problemOf(t, await put(world, 'web', pairOf(web), { 'if-none-match': '*' }), 412, 'certificate-changed')
  problemOf(t, await put(world, 'other', pairOf(web), { 'if-match': '"7"' }), 412, 'certificate-changed')
  problemOf(t, await put(world, 'web', pairOf(web), { 'if-match': 'W/"1"' }), 400, 'invalid-if-match')
  // A certificate without a key must match the stored key.
  const same = await put(world, 'web', { certificate: web.pem + root.pem }, { 'if-match': first })
  t.is(same.status, 200, same.text)
  problemOf(t, await put(world, 'web', pairOf(web), { 'if-match': first }), 412, 'certificate-changed')
  const next = await makeCertificate('web', { issuer: root, names: ['www.example.org'] })
  t.like(problemOf(t, await put(world, 'web', { certificate: next.pem }), 422, 'invalid-certificate').problems, [
    { field: '/key' },
  ])
  t.is((await put(world, 'web', pairOf(next))).status, 200)
  t.like(
    problemOf(t, await put(world, 'web', { kind: 'authority', certificates: root.pem }), 422, 'invalid-certificate')
      .problems,
    [{ field: '/kind' }],
  )
  t.is((await put(world, 'young', pairOf(web), { 'if-none-match': '*' })).status, 201)
})

test('a dry run says what a replacement would do, and changes nothing', async (t) => {
  const world = t.context
  await ready(world)
  const all = { certificate: web.pem + root.pem, key: web.keyPem }
  const added = await put(world, 'web?dryRun=true', all)
  t.is(added.status, 200)
  t.like(added.body as CertificateResult, {
    certificate: { name: 'web', version: 0, certificates: [{ subject: 'CN=web' }, { subject: 'CN=Root' }] },
    warnings: [],
    lostHosts: [],
    endsEarlier: false,
  })
  t.is(added.headers.get('etag'), '"0"')
  t.is((await put(world, 'web', all, { 'if-match': '"0"' })).status, 201)
  const listener = {
    name: 'front',
    address: '127.0.0.1',
    port: 8443,
    protocol: 'https',
    tls: { certificates: ['web'] },
    routes: [{ name: 'www', hosts: ['www.example.org', 'other.example.org'], pool: 'web' }],
  }
  t.is((await putConfig(world, { ...document, listeners: [listener] }, '"1"')).status, 200)
  const before = world.node.state().hash()
  const wrong = await makeCertificate('wrong', { names: ['www.example.com'], days: 30 })
  problemOf(t, await put(world, 'web?dryRun=true', pairOf(wrong)), 409, 'hard-effects')
  const dry = await put(world, 'web?dryRun=true&accept=all', pairOf(wrong))
  const current = world.node.state().certificate('web')!
  t.like(dry.body as CertificateResult, {
    certificate: {
      version: current.index,
      certificates: [{ subject: 'CN=wrong' }],
      usedBy: ['/listeners/0/tls/certificates/0'],
    },
    lostHosts: [{ host: 'www.example.org', field: '/listeners/0/routes/0/hosts/0' }],
    endsEarlier: true,
  })
  t.regex((dry.body as CertificateResult).warnings.join(), /is self-signed/)
  t.is(dry.headers.get('etag'), `"${current.index}"`)
  problemOf(t, await put(world, 'web?dryRun=true', { certificate: wrong.pem }), 422, 'invalid-certificate')
  problemOf(t, await put(world, 'web?dryRun=true', pairOf(wrong), { 'if-match': '"1"' }), 412, 'certificate-changed')
  t.is(world.node.state().hash(), before)
  t.false([dry.text, added.text].some((text) => text.includes('PRIVATE KEY')))
})

test('bug: after a wrong replacement, the previous certificate and its key can be restored', async (t) => {
  const world = t.context
  const sealer = await ready(world)
  const token = await world.token('operator')
  const wrong = await makeCertificate('wrong', { names: ['www.example.com'] })
  const rollBack = async (query = '', headers: Record<string, string> = {}) =>
    call(world.api, 'POST', `/certificates/web/rollback${query}`, { token, headers })
  const detail = async () => (await call(world.api, 'GET', '/certificates/web', { token })).body as CertificateDetail
  problemOf(t, await rollBack('?dryRun=true'), 404, 'not-found')
  await put(world, 'web', pairOf(web))
  t.is((await detail()).replaced, null)
  problemOf(t, await rollBack('?dryRun=true'), 404, 'not-found')
  t.is((await put(world, 'web', pairOf(wrong))).status, 200)
  const { version, replaced } = await detail()
  t.like(replaced, { state: 'ok', certificates: [{ subject: 'CN=web', names: ['www.example.org'] }] })
  problemOf(t, await rollBack(), 428, 'precondition-required')
  problemOf(t, await rollBack('', { 'if-match': `"${replaced!.version}"` }), 412, 'certificate-changed')
  const dry = await rollBack('?dryRun=true')
  t.like(dry.body as CertificateResult, {
    certificate: { version, certificates: [{ subject: 'CN=web' }] },
    endsEarlier: true,
  })
  const back = await rollBack('', { 'if-match': dry.headers.get('etag')! })
  t.is(back.status, 200, back.text)
  t.is(back.headers.get('etag'), `"${(back.body as CertificateResult).certificate.version}"`)
  problemOf(t, await rollBack('', { 'if-match': dry.headers.get('etag')! }), 412, 'certificate-changed')
  const stored = world.node.state().certificate('web')!
  t.is(
    stored.kind === 'key-pair' && Buffer.from(sealer.open({ keyPair: 'web' }, stored.sealedKey)!).toString(),
    web.keyPem,
  )
  t.like(await detail(), { pem: web.pem, replaced: { version, certificates: [{ subject: 'CN=wrong' }] } })
  const [entry] = (await call(world.api, 'GET', '/audit', { token })).body as AuditView[]
  t.is(entry!.action, 'certificate.rollback')
  t.regex(entry!.detail, /^key pair web back to the version before\nCN=web, SHA-256 [0-9a-f]{64}\nuntil/)
  problemOf(
    t,
    await call(world.api, 'POST', '/certificates/web/rollback', { token: await world.token('viewer') }),
    403,
    'forbidden',
  )
})

test('a CA is stored with its revocation lists', async (t) => {
  const world = t.context
  await ready(world)
  const revocations = await makeRevocations(root, [web])
  const answer = await put(world, 'clients', { kind: 'authority', certificates: root.pem, revocations })
  t.is(answer.status, 201, answer.text)
  const { certificate } = answer.body as CertificateResult
  t.like(certificate, { kind: 'authority', revocationLists: 1, certificates: [{ subject: 'CN=Root' }] })
  t.true(Math.abs(certificate.revocationsNextUpdateEpochMs! - Date.now() - 7 * dayMs) < 60_000)
  const detail = (await call(world.api, 'GET', '/certificates/clients', { token: await world.token('viewer') }))
    .body as CertificateDetail
  t.like(detail, { pem: root.pem, revocations })
})

test('an upload without revocation lists keeps those that its CAs have signed', async (t) => {
  const world = t.context
  await ready(world)
  const revocations = await makeRevocations(root, [web])
  const other = await makeCertificate('Other', { ca: true })
  const upload = async (name: string, certificates: string): Promise<CertificateResult> => {
    const request = { body: { kind: 'authority', certificates }, token: await world.token('administrator') }
    return (await call(world.api, 'PUT', `/certificates/${name}`, request)).body as CertificateResult
  }
  for (const name of ['refreshed', 'manual'])
    await put(world, name, { kind: 'authority', certificates: root.pem, revocations })
  const listSources = [{ authority: 'refreshed', urls: ['http://pki.test/root.crl'] }]
  const applied = await putConfig(world, { haechi: 1, listSources }, '"1"', 'administrator')
  t.is(applied.status, 200, applied.text)
  t.is((await upload('manual', root.pem)).certificate.revocationLists, 1)
  t.is((await upload('refreshed', root.pem)).certificate.revocationLists, 1)
  const extended = await upload('refreshed', root.pem + other.pem)
  t.is(extended.certificate.revocationLists, 1)
  t.regex(extended.warnings.join(), /CN=Other/)
  t.is((await upload('refreshed', other.pem)).certificate.revocationLists, 0)
})

test('a rollback of an authority keeps the revocation list that a URL refreshes', async (t) => {
  const world = t.context
  await ready(world)
  const revocations = await makeRevocations(root, [web])
  await put(world, 'staff', { kind: 'authority', certificates: root.pem })
  const { body } = await put(world, 'staff', { kind: 'authority', certificates: root.pem, revocations })
  const listSources = [{ authority: 'staff', urls: ['http://pki.test/root.crl'] }]
  t.is((await putConfig(world, { haechi: 1, listSources }, '"1"', 'administrator')).status, 200)
  const response = await call(world.api, 'POST', '/certificates/staff/rollback', {
    headers: { 'if-match': `"${(body as CertificateResult).certificate.version}"` },
    token: await world.token('administrator'),
  })
  t.is(response.status, 200, response.text)
  t.is((response.body as CertificateResult).certificate.revocationLists, 1)
})

test('a pool’s certificate cannot be replaced by one without clientAuth, and a dry run says so too', async (t) => {
  const world = t.context
  await ready(world)
  const withUsage = async (usage: string) =>
    pairOf(await makeCertificate('lb', { issuer: root, extensions: [new x509.ExtendedKeyUsageExtension([usage])] }))
  await put(world, 'lb', await withUsage(x509.ExtendedKeyUsage.clientAuth))
  const pools = [{ ...pool, name: 'app', tls: { certificate: 'lb' } }]
  t.is((await putConfig(world, { haechi: 1, pools }, '"1"')).status, 200)
  for (const target of ['lb?dryRun=true', 'lb']) {
    const response = await put(world, target, await withUsage(x509.ExtendedKeyUsage.serverAuth))
    problemOf(t, response, 409, 'hard-effects')
    t.regex(response.text, /lacks the clientAuth usage.*app/)
  }
})

test('an invalid certificate upload is refused with the field at fault', async (t) => {
  const world = t.context
  await ready(world)
  const cases: [object, string][] = [
    [{}, '/certificate'],
    [{ certificate: web.pem }, '/key'],
    [{ certificate: 'x', key: web.keyPem }, '/certificate'],
    [{ ...pairOf(web), key: root.keyPem }, '/key'],
    [{ ...pairOf(web), certificates: root.pem }, '/certificates'],
    [{ kind: 'authority', ...pairOf(web) }, '/certificate'],
    [{ kind: 'authority' }, '/certificates'],
    [{ kind: 'authority', certificates: web.pem }, '/certificates'],
    [{ pkcs12: 'AAAA' }, '/pkcs12'],
    [{ ...pairOf(web), ocspResponse: '***' }, '/ocspResponse'],
    [{ ...pairOf(web), certificate: web.pem + root.pem, ocspResponse: 'AAAA' }, '/ocspResponse'],
  ]
  for (const [body, field] of cases) {
    const problem = problemOf(t, await put(world, 'web', body), 422, 'invalid-certificate')
    t.is(problem.problems?.[0]?.field, field, JSON.stringify(body))
    t.false(JSON.stringify(problem).includes(web.keyPem.split('\n')[1]!))
  }
  problemOf(t, await put(world, 'web', { ...pairOf(web), unknown: 1 }), 400, 'invalid-request')
  problemOf(t, await put(world, 'Not-A-Name', pairOf(web)), 400, 'invalid-request')
  problemOf(t, await put(world, 'web', { certificate: 'x'.repeat(14 * 1024 * 1024) }), 413, 'too-large')
  t.deepEqual(world.node.state().certificates, [])
  problemOf(
    t,
    await call(world.api, 'GET', '/certificates/web', { token: await world.token('viewer') }),
    404,
    'not-found',
  )
})

test('viewers can read certificates, and operators can change them', async (t) => {
  const world = t.context
  await ready(world)
  const token = await world.token('viewer')
  problemOf(t, await call(world.api, 'GET', '/certificates'), 401, 'not-signed-in')
  problemOf(t, await call(world.api, 'PUT', '/certificates/web', { token, body: pairOf(web) }), 403, 'forbidden')
  problemOf(t, await call(world.api, 'DELETE', '/certificates/web', { token }), 403, 'forbidden')
})

test('certificates are refused on a node without the cluster CA’s key', async (t) => {
  const world = t.context
  problemOf(t, await put(world, 'web', pairOf(web)), 503, 'not-ready')
})

test('a certificate that expires soon has a warning', async (t) => {
  const world = t.context
  await ready(world)
  await put(world, 'soon', pairOf(await makeCertificate('soon', { names: ['a'], fromDays: -300, days: 20 })))
  await put(world, 'urgent', pairOf(await makeCertificate('urgent', { names: ['a'], fromDays: -300, days: 3 })))
  const list = (await call(world.api, 'GET', '/certificates', { token: await world.token('viewer') }))
    .body as CertificateView[]
  t.deepEqual(
    list.map(({ name, state }) => [name, state]),
    [
      ['soon', 'soon'],
      ['urgent', 'urgent'],
    ],
  )
})

test('a document can refer only to existing certificates of the right kind, which then cannot be removed', async (t) => {
  const world = t.context
  await ready(world)
  const listener = {
    name: 'front',
    address: '127.0.0.1',
    port: 8443,
    protocol: 'https',
    pool: 'web',
    tls: { certificates: ['web'], clientAuth: { mode: 'required', authority: 'clients' } },
  }
  const secure = {
    ...document,
    listeners: [listener],
    pools: [{ ...pool, tls: { authority: 'clients', certificate: 'web' } }],
  }
  const none = problemOf(t, await putConfig(world, secure, '"1"'), 422, 'invalid-document')
  t.deepEqual(
    none.problems?.map(({ field }) => field),
    [
      '/listeners/0/tls/certificates/0',
      '/listeners/0/tls/clientAuth/authority',
      '/pools/0/tls/authority',
      '/pools/0/tls/certificate',
    ],
  )
  t.regex(none.problems![0]!.message, /there is no certificate named web/)
  const token = await world.token('operator')
  t.like((await call(world.api, 'POST', '/config/validate', { body: secure, token })).body, {
    valid: false,
    problems: none.problems,
  })
  await put(world, 'web', pairOf(web))
  await put(world, 'clients', { kind: 'authority', certificates: root.pem })
  const swapped = {
    ...secure,
    listeners: [
      { ...listener, tls: { certificates: ['clients'], clientAuth: { mode: 'required', authority: 'web' } } },
    ],
  }
  const kinds = problemOf(t, await putConfig(world, swapped, '"1"'), 422, 'invalid-document')
  t.regex(kinds.problems![0]!.message, /clients is an authority/)
  t.regex(kinds.problems![1]!.message, /web is a certificate with its key/)
  t.is((await putConfig(world, secure, '"1"')).status, 200)
  const list = (await call(world.api, 'GET', '/certificates', { token })).body as CertificateView[]
  t.deepEqual(
    list.map(({ name, usedBy }) => [name, usedBy]),
    [
      ['clients', ['/listeners/0/tls/clientAuth/authority', '/pools/0/tls/authority']],
      ['web', ['/listeners/0/tls/certificates/0', '/pools/0/tls/certificate']],
    ],
  )
  const used = problemOf(t, await call(world.api, 'DELETE', '/certificates/web', { token }), 409, 'in-use')
  t.is(used.problems?.[0]?.field, '/listeners/0/tls/certificates/0')
  t.is(
    (await call(world.api, 'DELETE', '/pools/web?comment=x', { token, headers: { 'if-match': '"2"' } })).status,
    409,
    'the listener needs the pool',
  )
  t.is((await putConfig(world, document, '"2"')).status, 200)
  const version = list[1]!.version
  problemOf(
    t,
    await call(world.api, 'DELETE', '/certificates/web', { token, headers: { 'if-match': `"${version + 1}"` } }),
    412,
    'certificate-changed',
  )
  t.is(
    (await call(world.api, 'DELETE', '/certificates/web', { token, headers: { 'if-match': `"${version}"` } })).status,
    204,
  )
  problemOf(t, await call(world.api, 'DELETE', '/certificates/web', { token }), 404, 'not-found')
  // A roll back must not bring the name back without the certificate.
  const back = problemOf(
    t,
    await call(world.api, 'POST', '/config/rollback', {
      token,
      body: { toRevision: 2 },
      headers: { 'if-match': '"3"' },
    }),
    422,
    'invalid-document',
  )
  t.is(back.problems?.[0]?.field, '/listeners/0/tls/certificates/0')
})

const withOpenssl = skipIf(test, whyNoPrograms('openssl'))

withOpenssl('an OCSP response is taken when it is about the certificate, alone, too, and goes with it', async (t) => {
  const world = t.context
  await ready(world)
  const chain = [web, root].map(({ pem }) => new X509Certificate(pem))
  const answer = { issuer: root, serial: web.certificate.serialNumber }
  const response = respond(ocspRequest(chain[0]!, chain[1]!), answer)
  const pair = { ...pairOf(web), certificate: web.pem + root.pem }
  const middle = await makeCertificate('Middle', { ca: true, issuer: root })
  const leaf = await makeCertificate('leaf', { issuer: middle, names: ['leaf'] })
  const ocspResponse = Buffer.from(response).toString('base64')
  t.is(
    problemOf(t, await put(world, 'web', { ...pairOf(web), ocspResponse }), 422, 'invalid-certificate').problems?.[0]
      ?.field,
    '/ocspResponse',
    'without the issuer it cannot be checked',
  )
  t.like((await put(world, 'web', { ...pair, ocspResponse })).body, {
    certificate: { ocsp: { thisUpdateEpochMs: ocspFactsOf(response)!.thisUpdateEpochMs } },
  })
  t.is((await put(world, 'leaf', { ...pairOf(leaf), certificate: leaf.pem + middle.pem })).status, 201)
  const before = world.node.state().certificate('leaf')!
  const [one, two] = [leaf, middle].map(({ pem }) => new X509Certificate(pem))
  const fresh = Buffer.from(
    respond(ocspRequest(one!, two!), { issuer: middle, serial: leaf.certificate.serialNumber }),
  ).toString('base64')
  const taken = await put(world, 'leaf', { ocspResponse: fresh })
  t.is(taken.status, 200, taken.text)
  const { ocsp } = (taken.body as CertificateResult).certificate
  t.true(ocsp !== null && ocsp.nextUpdateEpochMs! > Date.now())
  const after = world.node.state().certificate('leaf')!
  t.true(
    before.kind === 'key-pair' &&
      after.kind === 'key-pair' &&
      Buffer.from(after.sealedKey).equals(before.sealedKey) &&
      after.ocspFetch,
  )
  t.like(
    (await put(world, 'leaf', { ocspFetch: false })).body,
    { certificate: { ocspFetch: false, ocsp } },
    'the rest stays',
  )
  t.like((await put(world, 'leaf', { ocspResponse: '' })).body, { certificate: { ocsp: null, ocspFetch: false } })
  problemOf(t, await put(world, 'leaf', {}), 422, 'invalid-certificate')
})

test('bug: a change that reuses the stored certificate or key does not undo a concurrent replacement', async (t) => {
  const world = t.context
  await ready(world)
  const { version } = ((await put(world, 'web', pairOf(web))).body as CertificateResult).certificate
  const expected = () => (world.node.commands.at(-1) as { expect?: number }).expect
  t.is(expected(), undefined, 'all of it is new')
  t.is((await put(world, 'web', { ocspFetch: false })).status, 200)
  t.is(expected(), version)
  const [before] = world.node.state().certificates
  t.is((await put(world, 'web', { certificate: web.pem + root.pem })).status, 200)
  t.is(expected(), before!.index)
  t.is((await put(world, 'web', { certificate: web.keyPem + web.pem })).status, 200)
  t.is(expected(), undefined, 'the key is among the certificates')
})

test('bug: a certificate that exceeds the size limit after normalization is refused before it is proposed', async (t) => {
  const world = t.context
  await ready(world)
  const ca = await makeCertificate('Large', {
    ca: true,
    extensions: [new x509.Extension('1.2.3.4', false, new Uint8Array(194_400))],
  })
  const [begin, ...lines] = ca.pem.trim().split('\n')
  const end = lines.pop()!
  // These PEM lines are longer than the stored ones, so the text grows when it is normalized.
  const certificates = `${begin!}\n${lines.join('').replaceAll(/.{200}/g, '$&\n')}\n${end}\n`
  t.true(certificates.length < 262_144 && ca.pem.length > 262_144, `${certificates.length} ${ca.pem.length}`)
  t.regex(
    problemOf(t, await put(world, 'large', { kind: 'authority', certificates }), 422, 'invalid-certificate').detail,
    /it has \d+ bytes; the limit is 262144/,
  )
  t.false(world.node.commands.some(({ kind }) => kind === 'certificate-put'))
})

test('bug: an operator cannot replace the identity provider’s CA, which would allow becoming an administrator', async (t) => {
  const world = t.context
  const { api, node } = world
  await ready(world)
  const token = await world.token('administrator')
  const { token: program } = (await call(api, 'POST', '/tokens', { token, body: { name: 'renewal' } })).body as {
    token: string
  }
  const authority = (more: string) => ({
    kind: 'authority',
    certificates: root.pem,
    ...(more === '' ? {} : { revocations: more }),
  })
  const lists = await makeRevocations(root, [])
  for (const name of ['idp', 'mail'])
    for (const more of ['', lists])
      t.true((await put(world, name, authority(more))).status < 300, 'what nothing uses is for operators')

  const settings = JSON.stringify({ issuer: 'https://id.example.org', authority: 'idp' })
  await node.submit({
    kind: 'provider-put',
    level: commandLevel,
    actor: { name: 'anna', from: '', node: 'n1' },
    provider: { settings, sealedSecret: new Uint8Array() },
  })
  const webhook = { name: 'chat', url: 'https://chat.example.org/', authority: 'mail' }
  t.is((await putConfig(world, { ...document, alarms: { webhooks: [webhook] } }, '"1"', 'administrator')).status, 200)

  for (const [name, field] of [
    ['idp', '/provider/authority'],
    ['mail', '/alarms/webhooks/0/authority'],
  ] as const) {
    const read = await call(api, 'GET', `/certificates/${name}`, { token })
    t.deepEqual((read.body as CertificateDetail).usedBy, [field])
    const headers = { 'if-match': read.headers.get('etag')! }
    for (const by of [await world.token('operator'), program]) {
      problemOf(
        t,
        await call(api, 'PUT', `/certificates/${name}`, { token: by, body: authority('') }),
        403,
        'forbidden',
      )
      problemOf(t, await call(api, 'POST', `/certificates/${name}/rollback`, { token: by, headers }), 403, 'forbidden')
      t.like(problemOf(t, await call(api, 'DELETE', `/certificates/${name}`, { token: by }), 409, 'in-use').problems, [
        { field },
      ])
    }
    t.is((await call(api, 'POST', `/certificates/${name}/rollback?accept=all`, { token, headers })).status, 200)
    t.is((await call(api, 'PUT', `/certificates/${name}?accept=all`, { token, body: authority('') })).status, 200)
  }
})

test('bug: an operator cannot use, replace or roll back objects that administrator-only settings refer to', async (t) => {
  const world = t.context
  const { api, node } = world
  await ready(world)
  const authority = { kind: 'authority', certificates: root.pem }
  await put(world, 'client', pairOf(web))
  await put(world, 'idp', authority)
  const member = { name: 'a', address: '127.0.0.1', port: 9 }
  const sso = { name: 'sso', members: [member] }
  const cluster = { name: 'cluster', members: [member], tls: { verify: false, certificate: 'client' } }
  const front = { name: 'front', address: '127.0.0.1', port: 8443 }
  const base = {
    haechi: 1,
    pools: [sso, cluster],
    discovery: { kubernetes: [{ name: 'k', url: 'https://127.0.0.1:1', certificate: 'client' }] },
    authProviders: {
      jwt: [{ name: 'api', issuer: 'id', audiences: ['api'], jwksUrl: 'https://127.0.0.1:1/keys', authority: 'idp' }],
      forward: [{ name: 'gate', pool: 'sso' }],
    },
  }
  t.is((await putConfig(world, base, '"1"', 'administrator')).status, 200)
  const own = { name: 'own', members: [member], tls: { verify: false, certificate: 'client' } }
  const token = await world.token('operator')
  for (const response of [
    await putConfig(world, { ...base, pools: [sso, cluster, own] }, '"2"'),
    await putConfig(world, { ...base, pools: [{ ...sso, members: [{ ...member, port: 10 }] }, cluster] }, '"2"'),
    await putConfig(world, { ...base, console: { certificate: 'client' } }, '"2"'),
    await putConfig(world, { ...base, listeners: [{ ...front, pool: 'cluster' }] }, '"2"'),
    await putConfig(
      world,
      { ...base, listeners: [{ ...front, pool: 'sso', protocol: 'https', tls: { certificates: ['client'] } }] },
      '"2"',
    ),
    await put(world, 'client', pairOf(web)),
    await put(world, 'idp', authority),
    await call(api, 'POST', '/certificates/idp/rollback?dryRun=true', { token }),
    await call(api, 'POST', '/try/member', { token, body: { pool: own } }),
    await call(api, 'POST', '/config/rollback', { token, body: { toRevision: 1 }, headers: { 'if-match': '"2"' } }),
  ])
    problemOf(t, response, 403, 'forbidden')
  t.is(node.state().revision, 2)
  t.is(
    (await putConfig(world, { ...base, pools: [{ ...sso, members: [{ ...member, weight: 7 }] }, cluster] }, '"2"'))
      .status,
    200,
  )
})

test('bug: a hash or an unexpanded variable in `password` is not taken as the password', async (t) => {
  await ready(t.context)
  const passwords = ['$apr1$abcdefgh$5VEbMkemELfbhC5ck.U.z1', `$\{PASSWORD}`, '{SHA}abc=', '$1 for a {coffee}']
  const users = passwords.map((password, at) => ({ name: `u${at}`, password }))
  const response = await putConfig(
    t.context,
    { authProviders: { basic: [{ name: 's', users }] } },
    '"1"',
    'administrator',
  )
  t.deepEqual(
    problemOf(t, response, 422, 'invalid-document').problems?.map(({ field }) => field),
    [0, 1, 2].map((at) => `/authProviders/basic/0/users/${at}/password`),
  )
})
