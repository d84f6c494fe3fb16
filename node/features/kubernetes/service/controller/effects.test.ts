import test from 'ava'
import { until } from '../../../../../testing/until.ts'
import { VipPlacement } from '../../../../changes/effects/vip-placement.ts'
import type { ConfigurationDocument } from '../../../../config/schema/document.ts'
import { validateDocument } from '../../../../config/validate.ts'
import { testContext } from '../../../../services/testing/context.ts'
import { logHardEffects } from './effects.ts'
import { revisionOf } from '../../../../config/testing/revisions.ts'

function documentOf(address: string, certificate: string, hosts: string[], pool: string): ConfigurationDocument {
  const routes = [{ name: 'site', hosts, pool }]
  const checked = validateDocument({
    vips: [{ name: 'main', address }],
    pools: ['up', 'down'].map((name) => ({ name, members: [{ name: 'a', address: '192.0.2.1', port: 80 }] })),
    listeners: [
      { name: 'web', vip: 'main', port: 443, protocol: 'https', tls: { certificates: [certificate] }, routes },
    ],
  })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return checked.document
}

test('a lost certificate, a pool that is down and a misplaced VIP are logged, but not a new host without TLS', async (t) => {
  const lines: string[] = []
  await logHardEffects(
    revisionOf(documentOf('2001:db8:64::1', 'shop', ['shop.test'], 'up')),
    revisionOf(documentOf('2001:db8:64::2', 'blog', ['shop.test', 'plain.test'], 'down')),
    {
      pools: [{ name: 'down', members: [{ name: 'a', health: 'down' }] }],
      validNames: (name) => [`${name}.test`],
      placement: new VipPlacement(testContext()),
      warn: (text) => void lines.push(text),
    },
  )
  await until('the VIP is reported', () => lines.some((line) => line.includes('in no subnet')))
  t.regex(lines.join(), /shop.test is left without a valid certificate.* pool down, which has no available member/)
  t.is(lines.length, 3)
})
