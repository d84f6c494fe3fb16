/** When the contexts of a listener's certificates are built, and when they are kept. */
import test from 'ava'
import { materialOf, pairs } from '../testing/tls.ts'
import { TlsContexts } from './contexts.ts'

const plan = { managed: [], authority: '', clientCertificate: 'none', modern: false, tickets: true, alpn: [] }

async function prepare(contexts: TlsContexts, keyPairs) {
  contexts.setMaterial(await materialOf({ keyPairs }))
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
