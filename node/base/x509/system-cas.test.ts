import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import test from 'ava'
import { makeCertificate } from '../../traffic/certificates/testing/chain.ts'

test('a request trusts a CA of the operating system, and the bundled CAs remain', async (t) => {
  const company = await makeCertificate('company', { ca: true })
  const { pem, keyPem } = await makeCertificate('server', { issuer: company, names: ['127.0.0.1'] })
  const server = createServer({ cert: pem, key: keyPem }, (_request, response) => response.end())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const directory = mkdtempSync(join(tmpdir(), 'haechi-cas-'))
  t.teardown(() => {
    server.close()
    rmSync(directory, { recursive: true })
  })
  const script = `
    import { getCACertificates } from 'node:tls'
    import { send } from '${new URL('../http-client/send.ts', import.meta.url).href}'
    const before = getCACertificates().length
    const url = new URL('https://127.0.0.1:${(server.address() as AddressInfo).port}')
    const result = await send(url, { allowed: 'any' }).then(({ status, body }) => body.resume() && status, ({ code }) => code)
    console.log(String(result), String(getCACertificates().length - before))`
  const env = { SSL_CERT_FILE: join(directory, 'company.pem'), SSL_CERT_DIR: directory }
  const request = async (): Promise<string> =>
    (await promisify(execFile)(process.execPath, ['--input-type=module', '-e', script], { env })).stdout.trim()
  t.is(await request(), 'UNABLE_TO_VERIFY_LEAF_SIGNATURE 0')
  writeFileSync(env.SSL_CERT_FILE, company.pem)
  t.is(await request(), '200 1')
})
