/** When the contexts of a listener's certificates are built, and when they are kept. */
import test from 'ava'
import { materialOf, pairs, setMaterial } from '../testing/tls.ts'
import { TlsContexts } from './contexts.ts'

const plan = { managed: [], authority: '', clientCertificate: 'none', profile: 'compatible', tickets: true, alpn: [] }

async function prepare(contexts: TlsContexts, keyPairs) {
  setMaterial(contexts, await materialOf({ keyPairs }))
  const prepared = contexts.forListener({ ...plan, certificates: keyPairs.map(({ name }) => name) }, 'front')
  contexts.settle()
  return prepared
}

test('only the first certificate gets its context before a client asks', async (t) => {
  // OpenSSL refuses this pair, so the listener would fail if it built the context.
  const mismatched = { ...pairs.two, key: pairs.one.key }
  t.false((await prepare(new TlsContexts(), [mismatched, pairs.one])).ok)
  const { ok, tls } = await prepare(new TlsContexts(), [pairs.one, mismatched])
  t.true(ok)
  t.is(tls.select('two.test').context.context.getCertificate(), null)
  t.not(tls.select('one.test').context.context.getCertificate(), null)
})

test('a change of one certificate keeps the contexts of the others', async (t) => {
  const contexts = new TlsContexts()
  const contextsOf = ({ tls }) => ['one.test', 'two.test', 'a.wild.test'].map((name) => tls.select(name).context)
  const before = contextsOf(await prepare(contexts, [pairs.one, pairs.two, pairs.wild]))
  const changed = { ...pairs.wild, chain: `${pairs.wild.chain}\n` }
  const after = contextsOf(await prepare(contexts, [{ ...pairs.one }, { ...pairs.two }, changed]))
  t.deepEqual(
    after.map((context, at) => context === before[at]),
    [true, true, false],
  )
})

const front = { ...plan, certificates: ['one', 'two'] }
const material = await materialOf()

test('a worker gets only what changed, and a listener that does not use it is not prepared again', (t) => {
  const contexts = new TlsContexts()
  setMaterial(contexts, material)
  const before = contexts.forListener(front, 'front')
  t.deepEqual(setMaterial(contexts, structuredClone(material)), [])
  t.deepEqual(setMaterial(contexts, { ...material, keyPairs: [pairs.one, pairs.two] }), [
    { keyPairs: [['wild', undefined]] },
  ])
  contexts.settle()
  t.is(contexts.forListener(structuredClone(front), 'front'), before)
  setMaterial(contexts, { ...material, keyPairs: [pairs.one, { ...pairs.two, ocspResponse: Uint8Array.of(7) }] })
  t.deepEqual([...contexts.forListener(front, 'front').tls.select('two.test').ocspResponse], [7])
})

test('one context of a certificate serves all listeners, QUIC, authorities and ticket keys', (t) => {
  const contexts = new TlsContexts()
  setMaterial(contexts, material)
  const { keyPairContext } = contexts.forListener(front, 'front').tls.select('two.test')
  const ticketKeys = Buffer.alloc(48, 9)
  setMaterial(contexts, { ...material, ticketKeys })
  const mutual = { ...front, clientCertificate: 'required', authority: 'one' }
  for (const { tls } of [contexts.forListener(front, 'front'), contexts.forListener(mutual, 'other', 'quic')]) {
    t.is(tls.select('two.test').keyPairContext, keyPairContext)
    t.deepEqual(tls.default.context.context.getTicketKeys(), ticketKeys)
  }
})

test('the least recently used contexts are freed, and built again on demand', (t) => {
  const contexts = new TlsContexts(1024)
  const copies = Array.from({ length: 20 }, (_, at) => ({
    ...pairs.two,
    name: `c${at}`,
    key: pairs.two.key + '\n'.repeat(at),
  }))
  setMaterial(contexts, { ...material, keyPairs: [pairs.one, ...copies] })
  const contextOf = ({ name }) =>
    contexts.forListener({ ...plan, certificates: ['one', name] }, 'front').tls.select('two.test').context
  const built = copies.map((copy) => contextOf(copies[0]) && contextOf(copy))
  const freed = built.flatMap(({ context }, at) => (context.getCertificate() === null ? [at] : []))
  t.deepEqual(freed, [1, 2, 3, 4])
  t.not(contextOf(copies[1]).context.getCertificate(), null)
})

test('bug: the context of a replaced or removed certificate is freed at once', (t) => {
  const isFreedBy = (...keyPairs) => {
    const contexts = new TlsContexts()
    setMaterial(contexts, material)
    const { context } = contexts.forListener(front, 'front').tls.select('two.test').context
    setMaterial(contexts, { ...material, keyPairs })
    return context.getCertificate() === null
  }
  t.true(isFreedBy(pairs.one))
  t.true(isFreedBy(pairs.one, { ...pairs.two, chain: `${pairs.two.chain}\n` }))
  t.false(isFreedBy(pairs.one, { ...pairs.two, ocspResponse: Uint8Array.of(7) }))
})

test('a pool keeps its sessions when other material changes', (t) => {
  const contexts = new TlsContexts()
  const pool = { certificate: 'one', authority: 'one', profile: 'compatible' }
  setMaterial(contexts, material)
  const client = contexts.forPool(pool)
  contexts.settle()
  setMaterial(contexts, { ...material, keyPairs: [pairs.one] })
  contexts.settle()
  t.is(contexts.forPool(pool), client)
  setMaterial(contexts, { ...material, authorities: [] })
  t.not(contexts.forPool(pool), client)
})
