/** Signing requests through the API, with OpenSSL as the CA. */
import { X509Certificate } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { skipIf, whyNoPrograms } from '../../../../vip/testing/prerequisites.ts'
import { generateKey } from '../../../base/x509/keys.ts'
import { contentOf, readContent } from '../../../operations/backup/content.ts'
import { commandLevel } from '../../../state/level.ts'
import { Sealer, sealerOf } from '../../../traffic/certificates/seal.ts'
import { openRequestKey, pendingRequest, type PendingRequest } from '../../../traffic/certificates/signing-requests.ts'
import { Openssl } from '../../../traffic/certificates/testing/openssl.ts'
import type { CertificateResult, SigningRequest } from '../../contract/types.ts'
import { call, problemOf, test, type World } from '../../testing/api.ts'

const withOpenssl = skipIf(test, whyNoPrograms('openssl'))
const path = '/certificate-requests/shop'
const settings = { hosts: ['shop.test'], keyType: 'ecdsa-p256' }

async function start(world: World) {
  writeFileSync(join(world.directory, 'ca.key'), await generateKey())
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await world.node.submit({
    kind: 'raise-level',
    actor: { name: 'system', from: '', node: 'n1' },
    to: commandLevel,
    support,
  })
  const token = await world.token('administrator')
  const send = (method: string, target: string, body?: object, headers = {}) =>
    call(world.api, method, target, { token, body, headers })
  return {
    token,
    send,
    create: async (body: object = settings) => (await send('POST', path, body)).body as SigningRequest,
    complete: (certificate: string, query = '') => send('POST', `${path}/complete${query}`, { certificate }),
  }
}

withOpenssl('replies in every format complete a request, and a renewal copies all but the key', async (t) => {
  const { send, create, complete } = await start(t.context)
  const openssl = new Openssl(t)
  const root = openssl.authority('Root')
  const issuer = openssl.authority('Issuing', { issuer: root })
  const subject = { organization: '#1 "해치", Inc.', country: 'kr', email: 'pki@shop.test' }
  const hosts = ['Shop.test.', 'shop.test', '*.한국.test', '192.0.2.1', '2001:db8::1']
  const keys = new Set<unknown>()
  for (const format of [
    (leaf: string) => root.pem + leaf + issuer.pem,
    (leaf: string) => new X509Certificate(leaf).raw.toString('base64'),
    (leaf: string) => openssl.pkcs7(root.pem + issuer.pem + leaf, 'DER').toString('base64'),
    (leaf: string) => openssl.pkcs7(issuer.pem + leaf, 'PEM').toString(),
  ]) {
    const request = await create(keys.size === 0 ? { hosts, subject, keyType: 'ecdsa-p384' } : {})
    t.like(request, {
      keyType: 'ecdsa-p384',
      hosts: ['shop.test', '*.xn--3e0b707e.test', '192.0.2.1', '2001:db8::1'],
      subject: 'C=KR, O=#1 "해치", Inc., CN=shop.test, emailAddress=pki@shop.test',
    })
    const leaf = openssl.sign(request.pem, issuer)
    keys.add(new X509Certificate(leaf).publicKey.export({ format: 'jwk' }).x)
    t.deepEqual(((await complete(format(leaf))).body as CertificateResult).warnings, [])
    t.like((await send('GET', '/certificates/shop')).body, { pem: leaf + issuer.pem })
    t.deepEqual((await send('GET', '/certificate-requests')).body, [])
  }
  t.is(keys.size, 4)
})

withOpenssl('a second request, a wrong reply, a dry run and another upload leave the pending key alone', async (t) => {
  const { send, create, complete } = await start(t.context)
  const openssl = new Openssl(t)
  const issuer = openssl.authority('Root')
  const other = openssl.leaf('shop.test', { issuer })
  const { pem } = await create()
  problemOf(t, await send('POST', path, settings), 409, 'in-use')
  t.is((await send('PUT', '/certificates/shop', { certificate: other.pem, key: other.key })).status, 201)
  for (const wrong of [other.pem, other.pem + other.key])
    t.regex((await complete(wrong)).text, /signed another request/)
  problemOf(t, await complete(pem), 422, 'invalid-certificate')
  t.regex(
    (await complete(openssl.sign(pem, issuer, 'none'), '?dryRun=true')).text,
    /left out requested names.*shop.test/,
  )
  t.is((await send('PUT', '/certificates/shop', { certificate: openssl.sign(pem, issuer) })).status, 200)
  problemOf(t, await complete(other.pem), 404, 'not-found')
})

test('a request needs valid hosts', async (t) => {
  const { send } = await start(t.context)
  for (const hosts of [undefined, [''], ['https://shop.test'], ['a.*.test'], ['*.192.0.2.1'], ['shop.test:443']])
    t.regex(problemOf(t, await send('POST', path, { hosts }), 422, 'invalid-certificate').detail, /\/hosts/)
})

withOpenssl('a backup restores a pending request with its key, unless it has been completed', async (t) => {
  const { api, node, directory } = t.context
  const { send, create, complete, token } = await start(t.context)
  const { pem } = await create()
  const [own, other] = [sealerOf(directory)!, new Sealer(await generateKey())]
  const [moved] = (await readContent((await contentOf(node.state(), own)).bytes, other)).signingRequests
  const key = openRequestKey(pendingRequest(node.state(), 'shop')!, own)!
  t.is(openRequestKey(JSON.parse(moved!.write.value!) as PendingRequest, other), key)

  const passphrase = 'correct horse battery'
  const headers = { 'content-type': 'application/json', authorization: `Bearer ${token}` }
  const response = await fetch(`${api.url}/api/v1/backup`, {
    method: 'POST',
    headers,
    body: JSON.stringify({ passphrase }),
  })
  const backup = Buffer.from(await response.arrayBuffer()).toString('base64')
  const restore = async () =>
    (await send('POST', '/restore', { backup, passphrase }, { 'if-match': `"${node.state().revision}"` })).body
  t.is((await send('DELETE', path)).status, 204)
  t.like(await restore(), { applied: true, signingRequests: [{ name: 'shop', action: 'added' }] })
  const openssl = new Openssl(t)
  t.is((await complete(openssl.sign(pem, openssl.authority('Root')))).status, 201)
  t.like(await restore(), { applied: false, signingRequests: [{ action: 'same' }] })
  t.false(JSON.stringify(node.commands).includes(key.split('\n')[2]!))
})
