/** The TLS details in a PROXY header, as Dovecot reads them behind IMAPS offload. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { startDovecot } from './dovecot.ts'
import { testOnTransports } from './haechi.ts'
import { authority, pairs, startSites } from './http2/sites.ts'

testOnTransports(['dovecot'], 'Dovecot accepts a login with v2-tls, and refuses it with v2', async (t, transport) => {
  const dovecot = await startDovecot(t)
  const { port, log } = dovecot
  const tls = { certificates: ['local'], clientAuth: { mode: 'optional', authority: 'root' } }
  const site = { members: [port], listener: { protocol: 'tcp', tls } }
  const origins = await startSites(t, transport, {
    plain: { ...site, pool: { sendProxyProtocol: 'v2' } },
    facts: { ...site, pool: { sendProxyProtocol: 'v2-tls' } },
  })
  const logIn = async (origin: string, options = {}): Promise<string> => {
    // Dovecot takes a client that has the server's own address for secure.
    const socket = connect({ host: '127.0.0.1', port: Number(new URL(origin).port), localAddress: '127.0.0.2' })
    const client = connectTls({ socket, ca: authority.pem, servername: 'local.test', ...options })
    await once(client, 'readable')
    client.write('a LOGIN ann secret\r\nb LOGOUT\r\n')
    return Buffer.concat(await client.toArray()).toString()
  }
  t.regex(await logIn(origins.plain), /a NO \[PRIVACYREQUIRED/)
  t.regex(await logIn(origins.facts), /a OK/)
  t.regex(await logIn(origins.facts, { cert: pairs.shop.chain, key: pairs.shop.key }), /a OK/)
  await dovecot.until('both logins are in the log', () => log().match(/Login: /g)?.length === 2)
  t.regex(log(), /user=ann, name=local.test, (secured|TLS)[^]*user=shop.test, name=local.test, (secured|TLS)/)
})
