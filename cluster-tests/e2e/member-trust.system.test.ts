/** `haechi run` with members under a CA of the operating system, one of which rejects the pool's client certificate. */
import 'reflect-metadata'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { createServer } from 'node:https'
import { join } from 'node:path'
import { ExtendedKeyUsage, ExtendedKeyUsageExtension } from '@peculiar/x509'
import test from 'ava'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import { freePort } from '../../testing/ports.ts'
import { scratchDirectory, startProgram } from '../lab/program.ts'
import { until } from './dev-cluster.ts'

const cases = ['net', 'io_uring'].flatMap((transport) => ['1_2', '1_3'].map((version) => ({ transport, version })))

for (const { transport, version } of cases)
  test.serial(
    `a company CA verifies members and checks, and a rejected client certificate is named (${transport}, TLS ${version})`,
    async (t) => {
      t.timeout(240_000)
      const directory = scratchDirectory(t)
      const file = (name: string, text: string): string => {
        writeFileSync(join(directory, name), text)
        return join(directory, name)
      }
      const issuer = await makeCertificate('company', { ca: true })
      const server = await makeCertificate('member', { issuer, names: ['127.0.0.1'] })
      const client = await makeCertificate('lb', {
        issuer,
        extensions: [new ExtendedKeyUsageExtension([ExtendedKeyUsage.serverAuth])],
      })
      const member = createServer({ cert: server.pem, key: server.keyPem }, (_request, response) => response.end('ok'))
      await once(member.listen(0, '127.0.0.1'), 'listening')
      t.teardown(() => void member.close().closeAllConnections())
      // Unlike Node.js, `openssl s_server` sends an alert for a certificate that it rejects.
      const [strictPort, openPort, mutualPort] = [await freePort(), await freePort(), await freePort()]
      const ca = file('company.pem', issuer.pem)
      const strict = startProgram(t, 'openssl', [
        's_server',
        '-www',
        `-tls${version}`,
        '-accept',
        `127.0.0.1:${strictPort}`,
        '-cert',
        file('member.pem', server.pem + server.keyPem),
        '-CAfile',
        ca,
        '-Verify',
        '1',
        '-verify_return_error',
      ])
      await strict.until('the member listens', () => strict.output().includes('ACCEPT'))
      mkdirSync(join(directory, 'store'))
      file('store/lb.pem', client.pem + client.keyPem)
      const membersAt = (port: number) => [{ name: 'a', address: '127.0.0.1', port }]
      const document = {
        haechi: 1,
        listeners: [
          { name: 'open', address: '127.0.0.1', port: openPort, pool: 'open' },
          { name: 'mutual', address: '127.0.0.1', port: mutualPort, pool: 'mutual' },
        ],
        pools: [
          {
            name: 'open',
            tls: {},
            healthCheck: { type: 'https', interval: '1s' },
            members: membersAt((member.address() as AddressInfo).port),
          },
          { name: 'mutual', tls: { certificate: 'lb' }, healthCheck: { type: 'none' }, members: membersAt(strictPort) },
        ],
      }
      const main = join(import.meta.dirname, '../../node/cli/main.ts')
      const args = [
        main,
        'run',
        '--access-log',
        join(directory, 'access.log'),
        '--config',
        file('haechi.json', JSON.stringify(document)),
        '--certificates',
        join(directory, 'store'),
        '--workers',
        '1',
      ]
      const haechi = startProgram(t, process.execPath, args, {
        env: { SSL_CERT_FILE: ca, HAECHI_TRANSPORT: transport },
      })
      const shows = (what: string, check: () => Promise<boolean>): Promise<boolean> =>
        until(what, check).catch((error: Error) => Promise.reject(new Error(`${error.message}\n${haechi.output()}`)))
      await shows(
        'the member is trusted',
        async () => (await (await fetch(`http://127.0.0.1:${openPort}`)).text()) === 'ok',
      )
      t.regex(haechi.output(), /certificate lb lacks the clientAuth usage/)
      await shows('the log names the certificate', async () => {
        await (await fetch(`http://127.0.0.1:${mutualPort}`)).text()
        return haechi.output().includes('rejected the pool’s client certificate')
      })
    },
  )
