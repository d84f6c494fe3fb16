/** Older TLS on both sides and request buffering on one cluster: through a failover, then changed, renamed and removed. */
import { hash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer, request } from 'node:https'
import { buffer, text } from 'node:stream/consumers'
import test from 'ava'
import { makeCertificate } from '../../../node/traffic/certificates/testing/chain.ts'
import { freePort } from '../../../testing/ports.ts'
import { DevCluster, freeBasePort, until } from '../../e2e/dev-cluster.ts'

const address = '127.61.7.1'
const cbcOnly = { maxVersion: 'TLSv1.2', ciphers: 'ECDHE-ECDSA-AES256-SHA384' }
/** Too large for memory, so it goes to disk. */
const body = randomBytes(3_000_000)
const buffered = `200 ${body.length} ${hash('sha256', body)}`

test('older TLS and buffered uploads work through a failover, a change, a rename and a removal', async (t) => {
  t.timeout(240_000)
  const { pem, keyPem } = await makeCertificate('old', { names: ['old.test'] })
  const member = createServer({ cert: pem, key: keyPem, ...cbcOnly }, (incoming, response) => {
    const respond = (read) => response.end(`${incoming.headers['content-length'] ?? 'chunked'} ${hash('sha256', read)}`)
    buffer(incoming).then(respond, () => response.destroy())
  })
  await once(member.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => member.close().closeAllConnections())
  const port = await freePort()
  const cluster = new DevCluster({ vip: `${address}:${port}`, basePort: await freeBasePort(), restarts: false })
  t.teardown(() => cluster.destroy())
  await cluster.ready()
  await cluster.api('node1', 'PUT', '/certificates/old', { certificate: pem, key: keyPem })
  const { vips } = (await cluster.api('node1', 'GET', '/config')).body.document

  const upload = async (tls = cbcOnly) => {
    const options = { host: address, port, method: 'POST', agent: false, rejectUnauthorized: false, ...tls }
    const outgoing = request({ ...options, headers: { 'transfer-encoding': 'chunked' } })
    try {
      const [response] = await once(outgoing.on('error', () => undefined).end(body), 'response')
      const content = await text(response)
      return response.statusCode === 200 ? `200 ${content}` : String(response.statusCode)
    } catch (error) {
      return error.code
    }
  }
  /** Several connections reach both workers. */
  const expectUploads = async (wanted, tls) => {
    let last
    await until(
      `the result ${wanted}`,
      async () => (last = await upload(tls)) === wanted,
      () => last,
    )
    for (let i = 0; i < 8; i++) t.is(await upload(tls), wanted)
  }
  const older = { name: 'old', front: 'legacy', back: 'legacy', requestBuffering: { maxBytes: 4_000_000 } }
  const configure = (id, { name, front, back, requestBuffering }) => {
    const members = [{ name: 'm', address: '127.0.0.1', port: member.address().port }]
    const healthCheck = { type: 'https', interval: '300ms', timeout: '5s', rise: 1, fall: 1 }
    const tls = { certificates: ['old'], profile: front }
    const document = {
      haechi: 1,
      vips,
      pools: [{ name, members, healthCheck, tls: { verify: false, profile: back } }],
      listeners: [{ name, vip: vips[0].name, port, protocol: 'https', pool: name, tls, requestBuffering }],
    }
    let last
    const isApplied = async () => {
      const { revision } = (await cluster.api(id, 'GET', '/config')).body
      last = await cluster.api(id, 'PUT', '/config', document, { 'if-match': `"${revision}"` })
      return last.status === 200
    }
    return until('the change', isApplied, () => JSON.stringify(last))
  }

  await configure('node1', older)
  await expectUploads(buffered)
  const { holder } = (await cluster.api('node1', 'GET', '/status')).body.vips[0]
  const survivor = holder === 'node1' ? 'node2' : 'node1'
  await cluster.kill(holder)
  await expectUploads(buffered)

  await configure(survivor, { ...older, back: undefined })
  await cluster.until(survivor, 'the member is down', ({ pools }) => pools[0].members[0].health === 'down')
  await expectUploads('503')
  await configure(survivor, { ...older, requestBuffering: { maxBytes: 1_000_000, oversizedBody: 'reject' } })
  await expectUploads('413')

  await configure(survivor, { ...older, name: 'renamed' })
  await expectUploads(buffered)

  await configure(survivor, { name: 'renamed', back: 'legacy' })
  await expectUploads(`200 chunked ${hash('sha256', body)}`, {})
  await expectUploads('EPROTO')
})
