/** `haechi_certificate` against the API. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { call, pool, putConfig, test } from '../../../api/testing/api.ts'
import { makeCertificate, makeRevocations } from '../../../traffic/certificates/testing/chain.ts'
import { certificateResource } from './certificate.ts'
import { Cluster } from './cluster.ts'
import { Planner } from './planner.ts'

test('an authority keeps the lists of other writers, and removing its own needs `accept`', async (t) => {
  const { api, node, directory } = t.context
  const root = await makeCertificate('Root', { ca: true })
  writeFileSync(join(directory, 'ca.key'), root.keyPem)
  const token = await t.context.token('operator')
  const resource = (...accept: string[]) => {
    const cluster = new Cluster(
      { endpoints: [api.url], token, accept },
      { HOME: directory },
      new AbortController().signal,
    )
    return certificateResource(cluster, new Planner(cluster))
  }
  const body = { kind: 'authority', certificates: root.pem }
  const values = { name: 'ca', ...body }
  const created = { values, fingerprint: await resource().apply(undefined, values) }
  await putConfig(t.context, { haechi: 1, pools: [{ ...pool, tls: { authority: 'ca' } }] }, '"1"')
  const revocations = await makeRevocations(root, [await makeCertificate('leaver', { issuer: root })])
  await call(api, 'PUT', '/certificates/ca', { token, body: { ...body, revocations } })
  const read = (await resource().read(created))!
  t.deepEqual(read.values, values)

  const owned = { ...read, values: { ...values, revocations } }
  const refusal = await t.throwsAsync(resource().plan(owned, values), {
    message: /loses its revocation lists.*`accept`/,
  })
  await t.throwsAsync(resource().apply(owned, values), { message: /loses its revocation lists/ })
  t.like(node.state().certificate('ca'), { revocations })
  const [id] = /guard-removed-\w+/.exec(refusal.message)!
  t.like(await resource(id).plan(owned, values), [{ isWarning: true }])
  await resource(id).apply(owned, values)
  t.like(node.state().certificate('ca'), { revocations: '' })
})
