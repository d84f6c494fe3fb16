import test from 'ava'
import { warningsOf } from '../../../config/submission/submission.ts'
import { validateInput } from '../../../config/typed.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

function warningsFor(...targets: (readonly [site: string, address: string])[]): string[] {
  const names = [{ name: 'www', targets: targets.map(([site, address]) => ({ site, address, listener: 'web' })) }]
  const result = validateInput({
    pools: [{ name: 'p' }],
    listeners: [{ name: 'web', protocol: 'http', address: '192.0.2.1', port: 80, pool: 'p' }],
    gslb: {
      site: 'a',
      secret: 'x'.repeat(32),
      sites: ['a', 'b'].map((name, at) => ({ name, addresses: [`192.0.2.${at + 1}`] })),
      zones: [{ name: 'example.test', nameServers: ['ns.example.net'], names }],
    },
  })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return warningsOf(revisionOf(result.document)).map(({ field, message }) => `${field}: ${message}`)
}

test('a site with only IPv6 targets gets a warning if the name also serves IPv4', (t) => {
  const warnings = warningsFor(['a', '192.0.2.1'], ['b', '2001:db8::2'], ['b', '2001:db8::3'])
  t.is(warnings.length, 1)
  t.regex(warnings[0], /^\/gslb\/zones\/0\/names\/0\/targets: site b has no IPv4 target for www/)
  t.deepEqual(warningsFor(['a', '192.0.2.1'], ['b', '2001:db8::2'], ['b', '192.0.2.2']), [])
  t.deepEqual(warningsFor(['a', '2001:db8::1'], ['b', '2001:db8::2']), [])
})
