/** 421 for requests that a client sends over a connection that it made for another name (RFC 9113 §9.1.1). */
import type { ClientHttp2Session } from 'node:http2'
import { testOnTransports } from '../haechi.ts'
import { openSession, send } from './clients.ts'
import { startMember } from './member.ts'
import { pairs, startSites } from './sites.ts'

/** The status for each host, one request after the other. */
async function statuses(session: ClientHttp2Session, ...hosts: string[]): Promise<number[]> {
  const found: number[] = []
  for (const host of hosts) found.push((await send(session, { ':authority': host })).status)
  return found
}

testOnTransports(
  [],
  'a host gets 421 only if the certificate, strict SNI or a client-certificate check excludes it',
  async (t, transport) => {
    const served: (string | undefined)[] = []
    const member = await startMember(t, (request, response) => {
      served.push(request.headers.host)
      response.end()
    })
    const members = [member.port]
    const certificates = ['shop', 'bank', 'wild', 'chat']
    const clientAuth = { mode: 'required', authority: 'root' }
    const sites = await startSites(t, transport, {
      open: { members, listener: { protocol: 'https', tls: { certificates } } },
      strict: { members, listener: { protocol: 'https', tls: { certificates, strictSni: true } } },
      staff: { members, listener: { protocol: 'https', tls: { certificates, clientAuth } } },
    })

    const shop = openSession(t, sites.open, { servername: 'shop.test' })
    t.deepEqual(await statuses(shop, 'shop.test', 'bank.test', 'BANK.test:443', 'www.shop.test'), [200, 421, 421, 200])
    const bank = openSession(t, sites.open, { servername: 'bank.test' })
    t.deepEqual(await statuses(bank, 'shop.test', 'bank.test:8443'), [421, 200])
    const staff = openSession(t, sites.staff, {
      servername: 'shop.test',
      cert: pairs.local.chain,
      key: pairs.local.key,
    })
    t.deepEqual(await statuses(staff, 'www.shop.test', 'bank.test', 'Shop.test:443'), [421, 421, 200])

    t.deepEqual(served, ['shop.test', 'www.shop.test', 'bank.test:8443', 'Shop.test:443'])

    const wild = openSession(t, sites.strict, { servername: 'www.site.test' })
    t.deepEqual(
      await statuses(wild, 'chat.site.test', 'a.chat.site.test', 'site.test', 'bank.test'),
      [200, 421, 421, 421],
    )
    t.deepEqual(await statuses(openSession(t, sites.open, { servername: 'chat.site.test' }), 'www.site.test'), [421])
    const wildStaff = openSession(t, sites.staff, {
      servername: 'www.site.test',
      cert: pairs.local.chain,
      key: pairs.local.key,
    })
    t.deepEqual(await statuses(wildStaff, 'chat.site.test'), [421])
  },
)
