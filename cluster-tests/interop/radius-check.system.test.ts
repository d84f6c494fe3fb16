/** The RADIUS check against a real FreeRADIUS. */
import { probeOnce } from './checks.ts'
import { startFreeRadius } from './freeradius.ts'
import { testWith } from './programs.ts'

testWith('freeradius')('Status-Server, logins, a wrong secret and a stopped server', async (t) => {
  const server = await startFreeRadius(t, 'a secret', 'probe Cleartext-Password := "a b"\n')
  const probe = (check: object): Promise<string> =>
    probeOnce(server.port, { type: 'radius', secret: 'a secret', ...check })
  t.regex(await probe({}), /^up: Access-Accept/)
  t.regex(await probe({ user: 'probe', password: 'a b' }), /^up: Access-Accept/)
  t.regex(await probe({ user: 'probe', password: 'wrong' }), /^down: Access-Reject/)
  t.regex(await probe({ user: 'nobody' }), /^up: Access-Reject/)
  t.regex(await probe({ secret: 'another', timeout: '300ms' }), /^down: no response .* shared secret/)
  await server.stop()
  t.is(await probe({}), 'down: port closed (ICMP)')
})
