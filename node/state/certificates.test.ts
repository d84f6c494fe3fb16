/** Tests the certificate store of the state machine: commands, limits, and that keys are never revealed. */
import test from 'ava'
import { createHash } from 'node:crypto'
import { stateLimits } from './bounded.ts'
import { certificateLimitsAt, CertificateStore } from './certificates.ts'
import { encode, encodeCommand } from './encoding/command.ts'
import { ClusterState } from './machine/state.ts'
import type { CertificateContent, Command, Outcome } from './types.ts'

const actor = { name: 'kim', from: '192.0.2.7', node: 'n1' }
const peer = { id: 'n1', role: 'node', address: 'n1:1', apiAddress: '' } as const

type Body = Command extends infer C ? (C extends Command ? Omit<C, 'id' | 'actor' | 'atEpochMs'> : never) : never

class Cluster {
  state: ClusterState
  #next = 0

  constructor(level = 2, understood = 2) {
    this.state = ClusterState.empty(understood)
    const membership = new TextEncoder().encode(JSON.stringify({ voters: [peer], learners: [] }))
    this.state.apply({ index: 1, term: 1, type: 'membership', data: membership })
    if (level > 1)
      this.run({ kind: 'raise-level', to: level, support: [{ id: 'n1', commandLevel: level, version: '' }] }, 1)
  }

  run(body: Body, level: 1 | 2 | 3 = 2): Outcome {
    const data = encodeCommand({
      id: `c${++this.#next}`,
      actor,
      atEpochMs: 1000 + this.#next,
      ...(level === 1 ? {} : { level }),
      ...body,
    } as Command)
    return this.state.apply({ index: this.state.appliedIndex + 1, term: 1, type: 'command', data })!
  }

  put(certificate: CertificateContent, more: { expect?: number; summary?: string } = {}): Outcome {
    return this.run({ kind: 'certificate-put', certificate, summary: '', ...more })
  }
}

const sealed = (text = 'sealed'): Uint8Array => new TextEncoder().encode(text)
const pair = (name: string, chain = 'PEM'): CertificateContent => ({
  kind: 'key-pair',
  name,
  chain,
  sealedKey: sealed('ciphertext of a key'),
  ocspResponse: new Uint8Array(),
  ocspFetch: true,
})
const authority = (name: string, certificates = 'PEM'): CertificateContent => ({
  kind: 'authority',
  name,
  certificates,
  revocations: '',
})

test('adding, replacing and removing a certificate are audited without its key', (t) => {
  const own = new Cluster()
  t.like(own.put(pair('web'), { summary: 'CN=web, until 2027-01-01' }), { code: 'ok' })
  t.like(own.state.certificate('web'), { ...pair('web'), index: 3, atEpochMs: 1002 })
  t.like(own.state.audit(undefined, 1)[0], {
    action: 'certificate.put',
    actor,
    detail: 'key pair web added\nCN=web, until 2027-01-01',
    revision: null,
  })
  own.put(pair('web', 'PEM 2'))
  t.like(own.state.certificate('web'), { chain: 'PEM 2', index: 4 })
  t.like(own.state.audit(undefined, 1)[0], { detail: 'key pair web replaced' })
  own.put(authority('partners'))
  t.deepEqual(
    own.state.certificates.map(({ name }) => name),
    ['partners', 'web'],
  )
  t.is(own.run({ kind: 'certificate-remove', name: 'web' }).code, 'ok')
  t.like(own.state.audit(undefined, 1)[0], { action: 'certificate.remove', detail: 'key pair web removed' })
  t.is(own.state.certificate('web'), undefined)
  t.is(own.run({ kind: 'certificate-remove', name: 'web' }).code, 'not-found')
  t.false(JSON.stringify(own.state.audit(undefined, 99)).includes('ciphertext'))
})

test('a command that expects another certificate version changes nothing', (t) => {
  const cluster = new Cluster()
  t.is(cluster.put(pair('web'), { expect: 9 }).code, 'certificate-changed')
  t.is(cluster.put(pair('web'), { expect: 0 }).code, 'ok')
  const { index } = cluster.state.certificate('web')!
  t.is(cluster.put(pair('web', 'x'), { expect: 0 }).code, 'certificate-changed')
  t.is(cluster.run({ kind: 'certificate-remove', name: 'web', expect: index + 1 }).code, 'certificate-changed')
  t.is(cluster.state.certificate('web')!.index, index)
  t.is(cluster.put(pair('web', 'x'), { expect: index }).code, 'ok')
  t.is(cluster.run({ kind: 'certificate-remove', name: 'web', expect: index }).code, 'certificate-changed')
})

test('a certificate cannot be replaced by one of another kind', (t) => {
  const cluster = new Cluster()
  cluster.put(pair('web'))
  t.like(cluster.put(authority('web')), {
    code: 'invalid',
    detail: 'web is of the kind key pair; remove it first to change its kind to authority',
  })
  t.is(cluster.state.certificate('web')!.kind, 'key-pair')
})

test('a fresh OCSP response belongs to one version of a key pair, and is not audited', (t) => {
  const cluster = new Cluster()
  cluster.put(pair('web'))
  cluster.put(authority('ca'))
  const { index } = cluster.state.certificate('web')!
  const audited = cluster.state.auditTotal
  const before = cluster.state.hash()
  const list = cluster.state.certificates
  t.is(cluster.run({ kind: 'ocsp-put', name: 'web', expect: index, response: sealed('response') }).code, 'ok')
  t.like(cluster.state.certificate('web'), { chain: 'PEM', index, ocspResponse: sealed('response') })
  t.not(cluster.state.hash(), before)
  t.not(cluster.state.certificates, list, 'who keeps the list sees the change')
  t.is(cluster.state.auditTotal, audited)
  t.is(
    cluster.run({ kind: 'ocsp-put', name: 'web', expect: index + 1, response: sealed() }).code,
    'certificate-changed',
  )
  t.is(
    cluster.run({ kind: 'ocsp-put', name: 'ca', expect: cluster.state.certificate('ca')!.index, response: sealed() })
      .code,
    'invalid',
  )
  t.is(cluster.run({ kind: 'ocsp-put', name: 'gone', expect: 0, response: sealed() }).code, 'not-found')
})

test('if two leaders rotate the same ticket key generation, only one succeeds', (t) => {
  const cluster = new Cluster()
  t.is(cluster.state.ticketKeys, undefined)
  t.is(cluster.run({ kind: 'ticket-keys', expectGeneration: 1, sealed: sealed() }).code, 'certificate-changed')
  t.is(cluster.run({ kind: 'ticket-keys', expectGeneration: 0, sealed: sealed('one') }).code, 'ok')
  t.is(cluster.run({ kind: 'ticket-keys', expectGeneration: 0, sealed: sealed('other') }).code, 'certificate-changed')
  t.like(cluster.state.ticketKeys, { generation: 1, sealed: sealed('one') })
  t.is(cluster.run({ kind: 'ticket-keys', expectGeneration: 1, sealed: sealed('two') }).code, 'ok')
  t.like(cluster.state.ticketKeys, { generation: 2, sealed: sealed('two') })
  t.like(cluster.state.audit(undefined, 1)[0], {
    action: 'tls.ticket-keys',
    detail: 'keys of session tickets, generation 2',
  })
})

test('the number and size of certificates are limited', (t) => {
  const cluster = new Cluster()
  t.regex(
    cluster.put(pair('large', 'x'.repeat(stateLimits.certificateBytes))).detail,
    /it has \d+ bytes; the limit is 262144/,
  )
  const large = 'x'.repeat(stateLimits.certificateBytes)
  for (let i = 0; i < certificateLimitsAt(5).bytes / stateLimits.certificateBytes; i++)
    t.is(cluster.put(authority(`a${i}`, large)).code, 'ok')
  t.regex(cluster.put(authority('more')).detail, /all certificates together/)
  t.is(cluster.put(authority('a0', 'x')).code, 'ok', 'what it replaces does not count')
  t.is(cluster.put(authority('more')).code, 'ok')
  const many = new Cluster()
  for (let i = 0; i < certificateLimitsAt(5).count; i++) many.put(authority(`a${i}`))
  t.like(many.put(authority('more')), { code: 'invalid', detail: 'there are 2000 certificates already' })
  t.is(many.put(authority('a7', 'again')).code, 'ok')
})

test('a malformed certificate is refused and changes nothing', (t) => {
  const cluster = new Cluster()
  const before = cluster.state.hash()
  const base = { id: 'i', actor, atEpochMs: 1, level: 2, kind: 'certificate-put', summary: '' }
  for (const certificate of [
    undefined,
    null,
    'x',
    { ...pair('web'), name: 'Web' },
    { ...pair('web'), name: '-' },
    { ...pair('web'), chain: '한' },
    { ...pair('web'), chain: '' },
    { ...pair('web'), sealedKey: 'text' },
    { ...pair('web'), sealedKey: new Uint8Array() },
    { ...pair('web'), sealedKey: new Uint8Array(40_000) },
    { ...pair('web'), kind: 'other' },
    { ...authority('ca'), revocations: 7 },
  ]) {
    const index = cluster.state.appliedIndex + 1
    t.like(
      cluster.state.apply({ index, term: 1, type: 'command', data: encode({ ...base, certificate }) }),
      { code: 'invalid', id: '' },
      JSON.stringify(certificate),
    )
  }
  t.is(cluster.state.hash(), before)
})

test('below their command level, certificate commands are refused and the oldest version can read the snapshot', (t) => {
  const cluster = new Cluster(1)
  t.is(cluster.put(pair('web')).code, 'not-supported')
  // An older version skips the unknown command kind, so this version must skip it too.
  t.like(cluster.run({ kind: 'certificate-put', certificate: pair('web'), summary: '' }, 1), {
    code: 'invalid',
    id: '',
  })
  t.like(cluster.run({ kind: 'ticket-keys', expectGeneration: 0, sealed: sealed() }, 1), { code: 'invalid', id: '' })
  t.deepEqual(cluster.state.certificates, [])
  t.is(ClusterState.restore([...cluster.state.snapshot()], 1).hash(), cluster.state.hash())
})

test('a snapshot carries certificates and ticket keys, byte for byte', (t) => {
  const cluster = new Cluster()
  cluster.put(pair('web'))
  cluster.put(authority('ca'))
  cluster.run({
    kind: 'ocsp-put',
    name: 'web',
    expect: cluster.state.certificate('web')!.index,
    response: sealed('response'),
  })
  cluster.run({ kind: 'ticket-keys', expectGeneration: 0, sealed: sealed('one') })
  const bytes = Buffer.concat([...cluster.state.snapshot()])
  const back = ClusterState.restore([bytes])
  t.deepEqual(back.certificates, cluster.state.certificates)
  t.deepEqual(back.ticketKeys, cluster.state.ticketKeys)
  t.true(Buffer.concat([...back.snapshot()]).equals(bytes))
  t.is(back.hash(), cluster.state.hash())
  t.is(
    back.hash((data) => createHash('sha256').update(data).digest('hex')),
    cluster.state.hash(),
  )
})

const newest = (): Cluster => new Cluster(3, 3)

test('one previous certificate version is kept, and a rollback swaps it with the current one', (t) => {
  const cluster = newest()
  const rollBack = (expect: number, summary = ''): Outcome =>
    cluster.run({ kind: 'certificate-rollback', name: 'web', expect, summary }, 3)
  const version = (): number => cluster.state.certificate('web')!.index
  t.like(rollBack(0), { code: 'not-found', detail: 'there is no certificate web' })
  cluster.put(pair('web', 'first'))
  t.is(cluster.state.replacedCertificate('web'), undefined)
  t.like(rollBack(version()), { code: 'not-found', detail: 'no earlier version of the certificate web is kept' })
  const first = cluster.state.certificate('web')!
  cluster.put({ ...pair('web', 'second'), sealedKey: sealed('another key') } as CertificateContent)
  const second = cluster.state.certificate('web')!
  t.is(cluster.state.replacedCertificate('web'), first)
  t.is(rollBack(first.index).code, 'certificate-changed')
  const before = cluster.state.hash()
  t.is(rollBack(second.index, 'CN=web').code, 'ok')
  t.deepEqual(cluster.state.certificate('web'), {
    ...first,
    index: cluster.state.appliedIndex,
    atEpochMs: cluster.state.certificate('web')!.atEpochMs,
  })
  t.is(cluster.state.replacedCertificate('web'), second)
  t.not(cluster.state.hash(), before)
  t.like(cluster.state.audit(undefined, 1)[0], {
    action: 'certificate.rollback',
    actor,
    detail: 'key pair web back to the version before\nCN=web',
  })
  t.is(rollBack(second.index).code, 'certificate-changed', 'sent twice, it is done once')
  t.is(rollBack(version()).code, 'ok')
  t.like(cluster.state.certificate('web'), { chain: 'second', sealedKey: sealed('another key') })
  // CAs also keep only one previous version.
  for (const text of ['one', 'two', 'three']) cluster.put(authority('ca', text))
  t.like(cluster.state.replacedCertificate('ca'), { certificates: 'two' })
  cluster.run({ kind: 'certificate-remove', name: 'web' })
  cluster.put(pair('web'))
  t.is(cluster.state.replacedCertificate('web'), undefined, 'removed with the certificate')
  t.false(JSON.stringify(cluster.state.audit(undefined, 99)).includes('another key'))
})

test('uploading the same certificate again or changing its stapling keeps the previous version', (t) => {
  const cluster = newest()
  cluster.put(pair('web', 'first'))
  cluster.put(pair('web', 'second'))
  cluster.put({
    ...pair('web', 'second'),
    sealedKey: sealed('the same key, sealed anew'),
    ocspFetch: false,
  } as CertificateContent)
  cluster.run({
    kind: 'ocsp-put',
    name: 'web',
    expect: cluster.state.certificate('web')!.index,
    response: sealed('response'),
  })
  t.like(cluster.state.replacedCertificate('web'), { chain: 'first' })
})

test('at the size limit, the oldest previous versions are dropped and replacements still succeed', (t) => {
  const cluster = newest()
  const large = 'x'.repeat(stateLimits.certificateBytes)
  const most = certificateLimitsAt(5).bytes / stateLimits.certificateBytes
  for (let i = 0; i <= most; i++) {
    t.is(cluster.put(authority(`a${i}`, large)).code, 'ok')
    t.is(cluster.put(authority(`a${i}`, 'small')).code, 'ok')
  }
  t.is(cluster.state.replacedCertificate('a0'), undefined)
  t.like(cluster.state.replacedCertificate('a1'), { certificates: large })
  // A rollback is subject to the store's size limit too.
  for (let i = 0; i < most - 1; i++) t.is(cluster.put(authority(`b${i}`, large)).code, 'ok')
  const expect = cluster.state.certificate('a1')!.index
  t.regex(
    cluster.run({ kind: 'certificate-rollback', name: 'a1', expect, summary: '' }, 3).detail,
    /all certificates together/,
  )
  t.like(cluster.state.certificate('a1'), { certificates: 'small', index: expect })
})

test('previous certificate versions survive a snapshot in order, and restoring a backup creates them too', (t) => {
  const cluster = newest()
  for (const name of ['web', 'api']) for (const chain of ['old', 'new']) cluster.put(pair(name, chain))
  const document = { haechi: 1, pools: [] } as never
  const restore = {
    kind: 'restore',
    expectRevision: 0,
    document,
    comment: '',
    summary: '',
    users: [],
    secondFactors: [],
    provider: null,
  } as const
  t.is(
    cluster.run({
      ...restore,
      certificates: [{ ...pair('web', 'backup'), expect: cluster.state.certificate('web')!.index }],
    }).code,
    'ok',
  )
  const bytes = Buffer.concat([...cluster.state.snapshot()])
  const back = ClusterState.restore([bytes])
  for (const state of [cluster.state, back])
    t.deepEqual(
      ['web', 'api'].map((name) => (state.replacedCertificate(name) as { chain: string }).chain),
      ['new', 'old'],
    )
  t.true(Buffer.concat([...back.snapshot()]).equals(bytes))
  t.is(back.hash(), cluster.state.hash())
})

test('below its command level no previous version is kept, so older nodes agree and can read the snapshot', (t) => {
  const cluster = new Cluster(2, 3)
  const old = new Cluster(2, 2)
  for (const one of [cluster, old]) for (const chain of ['old', 'new']) one.put(pair('web', chain))
  t.is(cluster.state.replacedCertificate('web'), undefined)
  t.is(cluster.state.hash(), old.state.hash())
  const expect = cluster.state.certificate('web')!.index
  t.is(cluster.run({ kind: 'certificate-rollback', name: 'web', expect, summary: '' }, 3).code, 'not-supported')
  t.like(cluster.run({ kind: 'certificate-rollback', name: 'web', expect, summary: '' }), { code: 'invalid', id: '' })
  t.deepEqual(ClusterState.restore(cluster.state.snapshot(), 2).certificates, cluster.state.certificates)
})

test('a restore applies the document, certificates and users atomically', (t) => {
  const cluster = new Cluster()
  const user = (name: string) => ({
    name,
    role: 'operator' as const,
    passwordHash: 'argon2id$x',
    mustChangePassword: false,
    generation: 1,
  })
  const document = { haechi: 1, pools: [{ name: 'web', members: [] }] } as never
  const restore = (more: object = {}) =>
    cluster.run({
      kind: 'restore',
      expectRevision: 0,
      document,
      comment: 'after the fire',
      summary: 'backup of c-0',
      certificates: [
        { ...pair('web'), expect: 0 },
        { ...authority('partners'), expect: 0 },
      ],
      users: [user('kim'), user('lee')],
      secondFactors: [factor('kim'), factor('lee')],
      provider: null,
      ...more,
    })
  const factor = (user: string) => ({ user, sealedSecret: sealed(), recoveryHashes: [], usedStep: 7, sinceEpochMs: 1 })
  const before = cluster.state.hash()
  t.is(restore({ expectRevision: 3 }).code, 'revision-conflict')
  t.is(restore({ document: { haechi: 2 } }).code, 'invalid')
  t.is(
    restore({
      certificates: [
        { ...pair('web'), expect: 0 },
        { ...authority('partners'), expect: 9 },
      ],
    }).code,
    'certificate-changed',
  )
  const large = 'x'.repeat(stateLimits.certificateBytes)
  t.is(
    restore({
      certificates: [
        { ...pair('web'), expect: 0 },
        { ...pair('site', large), expect: 0 },
      ],
    }).code,
    'invalid',
  )
  t.is(cluster.state.hash(), before, 'what is refused changes nothing')

  cluster.run({ kind: 'user-put', user: { ...user('lee'), role: 'viewer' } })
  t.like(restore(), { code: 'ok', revision: 1 })
  t.deepEqual(
    cluster.state.certificates.map(({ name }) => name),
    ['partners', 'web'],
  )
  t.deepEqual(
    cluster.state.users.map(({ name, role }) => `${name} ${role}`),
    ['lee viewer', 'kim operator'],
  )
  t.is(cluster.state.document.pools[0]!.name, 'web')
  t.like(cluster.state.secondFactor('kim'), factor('kim'))
  t.is(cluster.state.secondFactor('lee'), undefined, 'who is there stays as is')
  t.like(cluster.state.audit(undefined, 1)[0], {
    action: 'cluster.restore',
    revision: 1,
    detail: 'backup of c-0\n“after the fire”\ncertificates: web, partners\nusers: kim\npool web added',
  })
  t.is(ClusterState.restore(cluster.state.snapshot()).hash(), cluster.state.hash())
  t.like(restore({ expectRevision: 1, certificates: [], users: [user('kim')] }), {
    code: 'ok',
    detail: 'identical to the current state',
    revision: 1,
  })
})

test('level 6 stores 5,000 certificates of the size of an RSA 4096 chain with its key, in order', (t) => {
  const store = new CertificateStore()
  const chain = 'x'.repeat(9500)
  for (let index = 0; index < 5000; index++) {
    const content = pair(`c${index}`, chain)
    if (index === 1900) t.regex(store.refusal(content, 5).text, /all certificates together/)
    if (index === 4990) t.is(store.list.length, index)
    if (store.refusal(content, 6) === undefined) store.put({ ...content, index, atEpochMs: 0 })
  }
  t.is(store.refusal(pair('more', 'x'), 6).text, 'there are 5000 certificates already')
  store.put({ ...store.get('c7'), index: 9000 })
  t.true(store.copy().list.every((stored, at) => stored === store.list[at]))
})
