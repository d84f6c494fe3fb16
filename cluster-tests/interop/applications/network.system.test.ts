/** The LDAP, RADIUS, DNS and syslog templates, with real servers and clients. */
import { freePorts } from '../../../testing/ports.ts'
import { until } from '../../examples/example.ts'
import { startFreeRadius } from '../freeradius.ts'
import { startKnot } from '../knot.ts'
import { testWith } from '../programs.ts'
import { Rsyslog } from '../rsyslog.ts'
import { baseDn, person, serviceAccount, startSlapd } from '../slapd.ts'
import { assertFailover, client, front, hosts, serve } from './service.ts'

testWith('slapd', 'ldapadd')('ldap: an entry is added with StartTLS before and after a server fails', async (t) => {
  const servers = await Promise.all(hosts.map(() => startSlapd(t, [])))
  const service = await serve(
    t,
    'ldap',
    servers.map(({ ldapUrl }) => ({ port: Number(new URL(ldapUrl).port) })),
  )
  const login = ['-x', '-D', serviceAccount.bindDn, '-w', serviceAccount.bindPassword]
  const programs = servers.map(({ program }) => program)
  await assertFailover(t, service, programs, async (label) => {
    await client(
      'ldapadd',
      ['-H', `ldap://${front}:${service.port}`, '-ZZ', '-o', 'tls_reqcert=never', ...login],
      person(label),
    )
    const dn = `uid=${label},${baseDn}`
    const server = await until('the entry is logged', () =>
      servers.find(({ program }) => program.output().includes(dn)),
    )
    t.like((await server.admin.search(dn)).searchEntries, [{ sn: label }])
    return servers.indexOf(server)
  })
})

testWith('freeradius', 'radclient')(
  'radius: logins and accounting reach one server, before and after it fails',
  async (t) => {
    const port = await freePorts(2)
    const secret = 'a secret'
    const endpoints = hosts.map((address) => ({ address, port }))
    const servers = await Promise.all(
      endpoints.map((endpoint, at) =>
        startFreeRadius(t, secret, `ann Cleartext-Password := "pass"\n\tReply-Message := "server ${at}"\n`, endpoint),
      ),
    )
    const service = await serve(t, 'radius', endpoints, { port, secret })
    const send = (to: number, type: string, attributes: string): Promise<string> =>
      client('radclient', ['-x', '-r1', '-t20', `${front}:${to}`, type, secret], `User-Name=ann,${attributes}`)
    const logIn = async (): Promise<number> =>
      Number(
        /Access-Accept[^]*server (\d)/.exec(
          await send(port, 'auth', 'User-Password=pass,Message-Authenticator=0x00'),
        )?.[1],
      )
    await assertFailover(t, service, servers, async (label) => {
      const index = await logIn()
      for (let count = 0; count < 3; count++) t.is(await logIn(), index)
      t.regex(
        await send(port + 1, 'acct', `Acct-Status-Type=Start,Acct-Session-Id=${label}`),
        /Received Accounting-Response/,
      )
      await until('the same server has the record', () =>
        servers[index]!.output().includes(`Acct-Session-Id = "${label}"`),
      )
      return index
    })
  },
)

testWith('knotd', 'kdig')('dns: a name resolves over UDP and TCP before and after a server fails', async (t) => {
  const addresses = ['192.0.2.1', '192.0.2.2']
  const servers = await Promise.all(
    addresses.map((address) => startKnot(t, { zones: { 'example.test': [`a A ${address}`] } })),
  )
  const service = await serve(t, 'dns', servers)
  const resolve = (transport: string): Promise<string> =>
    client('kdig', [
      `@${front}`,
      '-p',
      String(service.port),
      transport,
      '+short',
      '+retry=0',
      '+timeout=20',
      'a.example.test',
    ])
  await assertFailover(t, service, servers, async () => {
    t.true(addresses.includes(await resolve('+tcp')))
    return addresses.indexOf(await resolve('+notcp'))
  })
})

testWith(
  'rsyslogd',
  'logger',
  'openssl',
)('syslog: one UDP sender is split evenly, and all messages arrive after a server fails', async (t) => {
  const servers = hosts.map((host) => new Rsyslog(host))
  for (const server of servers) {
    t.teardown(() => server.destroy())
    server.start()
  }
  const service = await serve(
    t,
    'syslog',
    hosts.map((address) => ({ address, port: 5514 })),
  )
  /** Sends 40 messages from one socket. @returns how many each server has stored */
  const send = async (input: 'udp' | 'tcp', label: string): Promise<number[]> => {
    const args = [`--${input}`, '-n', front, '-P', String(service.port), '-t', 'haechi', '--msgid', 'system']
    await client('logger', args, `${label}\n`.repeat(40))
    const counts = (): number[] =>
      servers.map((server) => server.lines(input, 'system').filter((line) => line.endsWith(label)).length)
    await until('all messages are stored', () => counts().reduce((a, b) => a + b) === 40)
    return counts()
  }
  await service.untilUp(0, 1)
  t.deepEqual(await send('udp', 'before'), [20, 20])
  t.true((await send('tcp', 'before')).includes(40))
  await servers[0]!.stop('SIGKILL')
  await service.untilUp(1)
  t.deepEqual(await send('udp', 'after'), [0, 40])
  t.deepEqual(await send('tcp', 'after'), [0, 40])
})
