/** The mail templates, with curl against aiosmtpd and Dovecot. Needs root. */
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '../../../testing/ports.ts'
import { until } from '../../examples/example.ts'
import { selfSigned } from '../checks.ts'
import { startDovecot } from '../dovecot.ts'
import { accepts, scratchDirectory, startProgram, testWith } from '../programs.ts'
import { assertFailover, curl, front, hosts, serve } from './service.ts'

const messageOf = (label: string): string => `Subject: ${label}\r\n\r\nHello`

testWith(
  'aiosmtpd',
  'curl',
  'openssl',
)('smtp: mail is delivered with STARTTLS before and after a server fails', async (t) => {
  const port = await freePort()
  const { certificate, key } = selfSigned(t)
  const servers = await Promise.all(
    hosts.map(async (address) => {
      const maildir = join(scratchDirectory(t), 'mail')
      const args = ['-n', '-l', `${address}:${port}`, '--tlscert', certificate, '--tlskey', key]
      const server = startProgram(t, 'aiosmtpd', [...args, '-c', 'aiosmtpd.handlers.Mailbox', maildir])
      await server.until('aiosmtpd listens', () => accepts(port, address))
      return {
        ...server,
        address,
        port,
        mail: () =>
          globSync(`${maildir}/new/*`)
            .map((file) => readFileSync(file))
            .join(),
      }
    }),
  )
  const service = await serve(t, 'smtp', servers)
  const connection = ['--ssl-reqd', '--cacert', certificate, '--connect-to', `::${front}:${service.port}`]
  const envelope = ['--mail-from', 'ann@example.com', '--mail-rcpt', 'bob@example.com']
  await assertFailover(t, service, servers, async (label) => {
    await curl([...connection, ...envelope, '-T-', 'smtp://db.example.com'], messageOf(label))
    return servers.findIndex(({ mail }) => mail().includes(`Subject: ${label}`))
  })
})

for (const id of ['imap', 'dovecot'] as const) {
  testWith(
    'dovecot',
    'curl',
    'openssl',
  )(`${id}: mail is stored and fetched before and after a server fails`, async (t) => {
    const tls = selfSigned(t)
    const isOffloaded = id === 'dovecot'
    const servers = await Promise.all(hosts.map(() => startDovecot(t, isOffloaded ? undefined : tls)))
    const certificates = scratchDirectory(t)
    writeFileSync(join(certificates, 'mail.pem'), tls.pem + readFileSync(tls.key, 'utf8'), { mode: 0o600 })
    const service = await serve(t, id, servers, isOffloaded ? { certificate: 'mail' } : {}, [
      '--certificates',
      certificates,
    ])
    // Dovecot would accept a login without TLS from its own address.
    const source = '127.27.1.99'
    const connection = [
      '--interface',
      source,
      '--cacert',
      tls.certificate,
      '--connect-to',
      `::${front}:${service.port}`,
    ]
    const file = join(scratchDirectory(t), 'message')
    await assertFailover(t, service, servers, async (label) => {
      const inbox = `imaps://${label}:secret@db.example.com/INBOX`
      writeFileSync(file, messageOf(label))
      await curl([...connection, '-T', file, inbox])
      for (let count = 0; count < 3; count++) t.is(await curl([...connection, `${inbox};UID=1`]), messageOf(label))
      const server = await until('the login is logged', () =>
        servers.find(({ log }) => log().includes(`user=${label}`)),
      )
      t.is(server.log().includes(`client=${source}`), isOffloaded)
      return servers.indexOf(server)
    })
  })
}
