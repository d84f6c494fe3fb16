/** The certificates of a UCS archive reach a real node, by the command and by the API. */
import { writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import test from 'ava'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import { siteUcs } from '../../node/import/f5/archive/testing.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

test('certificates are added once, and no key is shown', async (t) => {
  t.timeout(300_000)
  const cluster = new LoopbackCluster('127.29.48.1', ['node1'])
  t.teardown(() => cluster.destroy())
  await cluster.create()
  const { pem, keyPem } = await makeCertificate('shop', { names: ['shop.example.com'] })
  const secret = keyPem.split('\n')[2]!
  const archive = await siteUcs(pem, keyPem, '')
  const file = join(cluster.directory, 'backup.ucs')
  const upload = async (bytes: Buffer): Promise<string> => {
    writeFileSync(file, bytes)
    const { code, output } = await cluster.haechi('node1', 'import', file, '--upload-certificates')
    t.false(output.includes(secret))
    return `${code} ${output}`
  }
  t.regex(
    await upload(await siteUcs(pem, 'Proc-Type: 4,ENCRYPTED', '')),
    /^1 .*not added: the key \/Common\/site.key is encrypted/s,
  )
  t.regex(await upload(archive), /^0 .*Certificate site: added/s)
  t.regex(await upload(archive), /^0 .*Certificate site: kept/s)

  const post = (path: string, bytes = archive): Promise<string> =>
    new Promise((resolve, reject) => {
      const socketPath = join(cluster.directory, 'node1', 'api.sock')
      const headers = { 'content-type': 'application/octet-stream' }
      request({ socketPath, method: 'POST', path: `/api/v1/config/import/f5${path}`, headers }, (response) =>
        resolve(text(response).then((body) => `${response.statusCode} ${body}`)),
      )
        .on('error', reject)
        .end(bytes)
    })
  const converted = await post('?virtual=secure')
  t.regex(converted, /^200 .*"document"/)
  t.false(converted.includes(secret))
  const query = '?file=/Common/site.crt&keyFile=/Common/site.key'
  t.regex(await post(`/certificates/site${query}`), /^412 /)
  t.regex(await post(`/certificates/other${query}`), /^201 /)
  t.regex(await post('', archive.subarray(0, 100)), /^400 .*damaged/)
})
