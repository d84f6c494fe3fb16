import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { validateDocument } from '../../config/validate.ts'
import { effectsOf } from '../review/connections.ts'
import { riskySettings } from './risky-settings.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const members = [{ name: 'a', address: '192.0.2.1', port: 123 }]

function documentOf(listener: object, sections: object = {}): ConfigurationDocument {
  const checked = validateDocument({
    vips: [{ name: 'main', address: '192.0.2.100' }],
    pools: ['app', 'copy'].map((name) => ({ name, members })),
    listeners: [{ name: 'web', vip: 'main', port: 443, pool: 'app', ...listener }],
    ...sections,
  })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return checked.document
}

function found(before: ConfigurationDocument, after: ConfigurationDocument): string {
  return atOnce(riskySettings(revisionOf(before), revisionOf(after)))
    .map(({ isHard, message, field }) => `${isHard ? 'hard ' : ''}${message.code.replace('review.', '')} ${field}`)
    .join()
}

const byKey = { requests: 10, key: 'header', header: 'X-Api-Key' }
const route = (settings: object) => ({ routes: [{ name: 'api', paths: ['/api'], pool: 'app', ...settings }] })
const mirror = { pool: 'copy' }

const cases: [expected: string, risky: object, remedy: object][] = [
  ['anyProxyHeader /listeners/0/trustedSources', { proxyProtocol: 'accept' }, { trustedSources: ['192.0.2.0/24'] }],
  [
    'anyForwardedHeader /listeners/0/forwardedHeaders',
    { forwardedHeaders: 'append' },
    { clientAddress: { trusted: ['192.0.2.0/24'], trustedOnly: true } },
  ],
  ['inventedKeys /listeners/0/rateLimit/key', { rateLimit: byKey }, route({ rateLimit: { requests: 100 } })],
  ['inventedKeys /listeners/0/routes/0/rateLimit/key', route({ rateLimit: byKey }), { rateLimit: { requests: 100 } }],
  ['mirrorsWrites /listeners/0/routes/0/mirror', route({ mirror }), route({ mirror, match: { methods: ['GET'] } })],
]
for (const [expected, risky, remedy] of cases)
  test(`${expected} is reported when it is introduced, but not later, and not with its remedy`, (t) => {
    t.is(found(documentOf({}), documentOf(risky)), expected)
    t.is(found(documentOf(risky), documentOf({ ...risky, name: 'renamed', maxConnections: 77 })), '')
    t.is(found(documentOf({}), documentOf({ ...risky, ...remedy })), '')
  })

test('another ACME directory for a certificate in use is reported, and a staging one is hard', (t) => {
  const at = (host: string, used = 'shop') =>
    documentOf(
      { protocol: 'https', tls: { certificates: [used] } },
      {
        acme: {
          accounts: [{ name: 'ca', directory: `https://${host}/directory`, agreeToTerms: true }],
          certificates: [{ name: 'shop', hosts: ['shop.example.com'] }],
        },
      },
    )
  t.is(found(at('acme.test'), at('acme-staging.test')), 'hard stagingAuthority /acme')
  t.is(found(at('acme.test'), at('other.test')), 'otherAuthority /acme')
  t.is(found(at('acme-staging.test'), at('acme.test')), '')
  t.is(found(at('acme.test', 'www'), at('acme-staging.test', 'www')), '')
})

test('a change from proxy to nat is a hard effect while there are connections, and the way back is none', (t) => {
  const [proxy, nat] = [documentOf({ protocol: 'tcp' }), documentOf({ protocol: 'tcp', forward: 'nat' })]
  const live = (connections: number) =>
    ({ pools: [], listeners: [{ name: 'web', connections }] }) as unknown as Parameters<typeof effectsOf>[2]
  t.like(effectsOf(proxy, nat, live(3)), [{ kind: 'listener-moved', isHard: true, connections: 3, withinMs: 0 }])
  t.deepEqual([...effectsOf(proxy, nat, live(0)), ...effectsOf(nat, proxy, live(3))], [])
})
