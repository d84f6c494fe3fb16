/** Authorities and OCSP responses made by openssl, through the API and from the directory of `haechi run`. */
import { generateKeyPairSync } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import { skipIf, whyNoPrograms } from '../../../../vip/testing/prerequisites.ts'
import { Openssl, serialNumbers } from '../../../traffic/certificates/testing/openssl.ts'
import { readCertificates } from '../../../cli/commands/config/certificate-directory.ts'
import { stateLimits } from '../../../state/bounded.ts'
import { commandLevel } from '../../../state/level.ts'
import { call, problemOf, test, type World } from '../../testing/api.ts'
import type { CertificateDetail, CertificateResult } from '../../contract/types.ts'

const withOpenssl = skipIf(test, whyNoPrograms('openssl'))

test.beforeEach(async ({ context: { node, directory } }) => {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  writeFileSync(join(directory, 'ca.key'), privateKey.export({ type: 'pkcs8', format: 'pem' }))
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await node.submit({ kind: 'raise-level', actor: { name: 'system', from: '', node: 'n1' }, to: commandLevel, support })
})

const put = async (world: World, body: object) =>
  call(world.api, 'PUT', '/certificates/one', { body, token: await world.token('operator') })
const putAuthority = (world: World, certificates: string, revocations: string) =>
  put(world, { kind: 'authority', certificates, revocations })

/** What `haechi run --certificates` logs for this authority, without the file's name. */
function directoryWarnings({ directory }: World, pem: string): string[] {
  const path = join(directory, 'certificates')
  mkdirSync(path, { recursive: true })
  writeFileSync(join(path, 'one.ca.pem'), pem)
  const read = readCertificates(path)
  if ('error' in read) throw new Error(read.error)
  return read.warnings.map((warning) => warning.replace(`${join(path, 'one.ca.pem')}: `, ''))
}

/** Stores the authority. PUT, GET and the directory must report the same warnings, which are returned. */
async function warningsOf(t: ExecutionContext<World>, certificates: string, lists = ''): Promise<readonly string[]> {
  const world = t.context
  // Otherwise the stored lists would be kept.
  if (lists !== '') await putAuthority(world, certificates, '')
  const response = await putAuthority(world, certificates, lists)
  t.true(response.status === 200 || response.status === 201, response.text)
  const { warnings } = response.body as CertificateResult
  const detail = await call(world.api, 'GET', '/certificates/one', { token: await world.token('viewer') })
  t.like(detail.body as CertificateDetail, { revocations: lists })
  t.deepEqual((detail.body as CertificateDetail).warnings, warnings)
  t.deepEqual(directoryWarnings(world, certificates + lists), warnings)
  return warnings
}

withOpenssl('bug: an authority that mixes RSA, EC and EdDSA keys is stored with its revocation lists', async (t) => {
  const openssl = new Openssl(t)
  const root = openssl.authority('Root', { type: 'rsa' })
  const below = (['ec', 'ed25519', 'ed448'] as const).map((type) => openssl.authority(type, { type, issuer: root }))
  const all = [root, ...below]
  const lists = all.map((authority) => openssl.revocationList(authority, serialNumbers(2)))
  t.deepEqual(await warningsOf(t, all.map(({ pem }) => pem).join(''), lists.join('')), [])
})

withOpenssl('bug: revocation lists are stored with 1,500 entries, and with 100,000', async (t) => {
  const openssl = new Openssl(t)
  const root = openssl.authority('Root')
  const listOf = (count: number): string => openssl.revocationList(root, serialNumbers(count))
  const list = listOf(1500)
  t.deepEqual(await warningsOf(t, root.pem, list), [])
  const large = listOf(100_000)
  t.deepEqual(await warningsOf(t, root.pem, large), [])
  const refused = await putAuthority(t.context, root.pem, large.repeat(3).slice(0, stateLimits.revocationsBytes + 1))
  t.regex(refused.text, /revocations.*12582912/)
  t.deepEqual(directoryWarnings(t.context, root.pem + large), [])
})

withOpenssl('bug: revocation lists signed with RSA-PSS are stored', async (t) => {
  const openssl = new Openssl(t)
  const rsa = openssl.authority('RSA', { type: 'rsa' })
  const pss = openssl.authority('PSS', { type: 'rsa-pss' })
  const lists = [
    [],
    ['-md', 'sha384', '-sigopt', 'rsa_pss_saltlen:digest'],
    ['-md', 'sha512', '-sigopt', 'rsa_mgf1_md:sha1', '-sigopt', 'rsa_pss_saltlen:0'],
    ['-md', 'sha1', '-sigopt', 'rsa_pss_saltlen:20'],
  ].map((options) => openssl.revocationList(rsa, [], ['-sigopt', 'rsa_padding_mode:pss', ...options]))
  t.deepEqual(await warningsOf(t, rsa.pem + pss.pem, lists.join('') + openssl.revocationList(pss)), [])
  t.regex((await putAuthority(t.context, pss.pem, lists[0]!)).text, /list 1 is not signed by any/)
})

withOpenssl('a revocation list with the right name and a wrong key is refused, and logged by haechi run', async (t) => {
  const openssl = new Openssl(t)
  const root = openssl.authority('Root')
  const list = openssl.revocationList(openssl.authority('Root'))
  const refused = await putAuthority(t.context, root.pem, list)
  problemOf(t, refused, 422, 'invalid-certificate')
  t.regex(refused.text, /list 1 is not signed by any/)
  t.deepEqual(directoryWarnings(t.context, root.pem + list), ['list 1 is not signed by any of the authorities'])
})

withOpenssl('bug: an intermediate without its root is stored with a warning, also by a rollback', async (t) => {
  const openssl = new Openssl(t)
  const root = openssl.authority('Root')
  const middle = openssl.authority('Middle', { issuer: root })
  const warnings = ['Certificates issued by CN=Middle are refused until its issuer CN=Root is added to the authority.']
  t.deepEqual(await warningsOf(t, middle.pem), warnings)
  t.deepEqual(await warningsOf(t, middle.pem + root.pem), [])
  const token = await t.context.token('operator')
  t.like((await call(t.context.api, 'POST', '/certificates/one/rollback?dryRun=true', { token })).body, { warnings })
})

withOpenssl('bug: an authority that lacks a current list for one of its CAs is stored with a warning', async (t) => {
  const openssl = new Openssl(t)
  const root = openssl.authority('Root')
  const middle = openssl.authority('Middle', { issuer: root })
  const both = root.pem + middle.pem
  const rootList = openssl.revocationList(root)
  const missing = (name: string): string[] => [
    `Certificates issued by CN=${name} are refused until its revocation list is added to the other lists.`,
  ]
  t.deepEqual(await warningsOf(t, both, openssl.revocationList(middle)), missing('Root'))
  t.deepEqual(await warningsOf(t, both, rootList), missing('Middle'))
  const between = (from: string, to: string): string =>
    openssl.revocationList(root, [], ['-crl_lastupdate', `${from}0101000000Z`, '-crl_nextupdate', `${to}0101000000Z`])
  t.regex((await warningsOf(t, root.pem, between('2090', '2091'))).join(), /becomes valid at 2090-01-01/)
  t.regex((await warningsOf(t, root.pem, between('2020', '2021'))).join(), /expired on 2021-01-01/)
  t.deepEqual(await warningsOf(t, root.pem, between('2020', '2021') + rootList), [])
  // After a key rollover two CAs have one name, and each needs its list.
  const renewed = openssl.authority('Root')
  const renewedList = openssl.revocationList(renewed, [], ['-crlexts', 'key_id'])
  t.deepEqual(await warningsOf(t, root.pem + renewed.pem, renewedList), missing('Root'))
})

withOpenssl('bug: uploading a "revoked" OCSP response removes the stapled good one', async (t) => {
  const openssl = new Openssl(t)
  const issuer = openssl.authority('Issuer')
  const web = openssl.leaf('web.test', { issuer })
  const status = (of: 'good' | 'revoked') => ({
    ocspResponse: openssl.ocspResponse(issuer, web, of).toString('base64'),
  })
  const first = await put(t.context, { certificate: web.pem + issuer.pem, key: web.key, ...status('good') })
  t.not((first.body as CertificateResult).certificate.ocsp, null)
  const { certificate, warnings } = (await put(t.context, status('revoked'))).body as CertificateResult
  t.is(certificate.ocsp, null)
  t.regex(warnings.join(), /^The certificate is revoked/)
  problemOf(t, await put(t.context, status('revoked')), 422, 'invalid-certificate')
})
