/** What a backup admits to lack, which files open, and what a restore leaves alone. */
import { generateKeyPairSync, hash } from 'node:crypto'
import { gunzipSync, gzipSync } from 'node:zlib'
import test from 'ava'
import { sealPassword } from '../../traffic/certificates/passwords.ts'
import { Sealer } from '../../traffic/certificates/seal.ts'
import { contentOf, readContent } from './content.ts'
import { openBackup, sealBackup } from './envelope.ts'
import { planGrants, planRestore } from './plan.ts'

const [own, foreign] = [0, 1].map(
  () => new Sealer(generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' })),
)
const secret = Buffer.from('secret')
const user = { name: 'anna', role: 'viewer', passwordHash: 'hash', mustChangePassword: false, generation: 1 }
const grant = { name: 'g', rights: ['purge'], sites: ['a'], pools: [], users: ['anna'], groups: [], tokens: [] }
const state = {
  document: { haechi: 1, vips: [], pools: [], listeners: [] },
  certificates: [],
  files: { list: [] },
  users: [user],
  grants: [grant],
  managers: new Map(),
  schedules: [],
  apiTokens: [],
  watches: [],
  membership: { voters: [], learners: [] },
  auditTotal: 0,
  secondFactor: () => undefined,
  records: () => ({ entries: new Map() }),
}

for (const [title, partWith] of Object.entries({
  'private key': (sealer) => ({
    certificates: [{ kind: 'key-pair', name: 'a', sealedKey: sealer.seal({ keyPair: 'a' }, secret) }],
  }),
  'password of the configuration': (sealer) => ({
    document: { ...state.document, backups: [{ passphrase: sealPassword('secret', sealer, 'backup-passphrase') }] },
  }),
  'ACME account': (sealer) => {
    const value = Buffer.from(sealer.seal('acme-record account/a', secret)).toString('base64')
    return { records: (table) => ({ entries: new Map(table === 'acme' ? [['account/a', { value }]] : []) }) }
  },
  'second factor': (sealer) => ({
    secondFactor: () => ({ sealedSecret: sealer.seal({ secondFactor: 'anna' }, secret) }),
  }),
  "identity provider's secret": (sealer) => ({ provider: { sealedSecret: sealer.seal('provider-secret', secret) } }),
}))
  test(`a backup has each ${title}, or reports it as unreadable`, async (t) => {
    const whole = await contentOf({ ...state, ...partWith(own) }, own)
    t.deepEqual(whole.unreadable, [])
    t.regex(String(gunzipSync(whole.bytes)), /:"(secret|c2VjcmV0)"/)
    t.is((await contentOf({ ...state, ...partWith(foreign) }, own)).unreadable.length, 1)
  })

test('a provider without a secret is complete, and an unreadable second factor is still required', async (t) => {
  t.deepEqual((await contentOf({ ...state, provider: { sealedSecret: Buffer.of() } }, own)).unreadable, [])
  const { bytes } = await contentOf({ ...state, secondFactor: () => ({ user: 'anna', sealedSecret: secret }) }, own)
  t.deepEqual(JSON.parse(gunzipSync(bytes)).secondFactors, [{ user: 'anna', secret: '' }])
})

test('users and grants survive a backup, and content that lacks a file is refused', async (t) => {
  const { bytes } = await contentOf(state, own)
  t.like(await readContent(bytes, foreign), { users: [user], grants: [grant] })
  const cut = JSON.stringify({ ...JSON.parse(gunzipSync(bytes)), files: [{ storedBytes: 3 }] })
  await t.throwsAsync(readContent(gzipSync(`${cut}\0ab`), own), { message: /content is missing/ })
})

test('a change is refused even with a matching checksum, and a costly key is not derived', async (t) => {
  const file = await sealBackup(secret, 'passphrase', {
    madeBy: '1',
    level: 2,
    clusterId: 'a',
    revision: 7,
    atEpochMs: 1,
  })
  const text = file.toString('latin1', 0, file.length - 32)
  const codeOf = async (changed) => {
    const body = Buffer.from(changed, 'latin1')
    return (await openBackup(Buffer.concat([body, hash('sha256', body, 'buffer')]), 'passphrase')).code
  }
  t.true(text.includes('"memory":65536,"passes":3'))
  t.is(await codeOf(text.replace('"revision":7', '"revision":8')), 'wrong-passphrase')
  t.is(await codeOf(text.slice(0, -1) + (text.endsWith('a') ? 'b' : 'a')), 'wrong-passphrase')
  t.is(await codeOf(text.slice(0, text.indexOf('\n') + 16)), 'damaged')
  for (const [name, values] of Object.entries({ memory: [31, 262_145], passes: [0, 11], parallelism: [0, 17] }))
    for (const value of values)
      t.is(await codeOf(text.replace(new RegExp(`"${name}":\\d+`), `"${name}":${value}`)), 'damaged', name)
})

test('a restore replaces a certificate only on request, and never a user', (t) => {
  const known = { kind: 'authority', name: 'ca', certificates: 'new', revocations: '', index: 4 }
  const present = { certificate: () => known, user: () => user }
  const users = [
    user,
    ...[{ passwordHash: 'old' }, { role: 'operator' }, { external: 'x' }].map((one) => ({ ...user, ...one })),
  ]
  for (const replace of [false, true]) {
    const plan = planRestore([{ ...known, certificates: 'old' }], users, present, replace)
    t.like(plan.certificates, [{ action: replace ? 'replaced' : 'kept', expect: 4 }])
    t.deepEqual(
      plan.users.map(({ action }) => action),
      ['same', 'kept', 'kept', 'kept'],
    )
  }
})

test("a restored grant goes neither to tokens nor to another person of a user's name, and replaces none", (t) => {
  const plan = { users: ['added', 'same', 'kept'].map((action) => ({ action, user: { name: action } })) }
  const saved = { ...grant, users: ['added', 'same', 'kept', 'absent'], tokens: ['added/token'] }
  t.deepEqual(planGrants([saved], [], plan), [{ action: 'added', grant: { ...grant, users: ['added', 'same'] } }])
  t.like(planGrants([saved], [grant], plan), [{ action: 'kept' }])
})
