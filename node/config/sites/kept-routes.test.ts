/** Derived guards do not depend on the documents that were derived before. */
import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import { derivedGuardsOf } from './derived-guards.ts'

const pools = ['a', 'b'].map((name) => ({ name, members: [] }))
const sites = ['shop', 'blog'].map((name) => ({ name, hosts: [`${name}.test`], auth: { provider: name } }))
const route = (name: string, pool: string, more = {}) => ({ name, hosts: [`${name}.test`], paths: [], pool, ...more })
const [shop, blog] = [route('shop', 'a'), route('blog', 'b')]

test('each revision gives the same guards after every other one', (t) => {
  const revisions: [routes: object[], pool: string, guarding: string][] = [
    [[shop, blog], 'a', 'shop'],
    [[shop, blog], 'b', 'blog'],
    [[shop, route('blog', 'a')], 'a', 'shop,blog'],
    [[shop], 'a', 'shop,blog'],
    [[route('shop', 'b'), shop, blog], 'a', ''],
    [[route('*', 'b'), shop, blog], 'a', ''],
  ]
  for (const first of revisions)
    for (const [routes, pool, guarding] of revisions.flatMap((second) => [first, second])) {
      const listeners = [{ name: 'web', protocol: 'http', address: '127.0.0.1', port: 80, routes, pool }]
      const { byListener } = atOnce(derivedGuardsOf({ pools, sites, listeners }))
      t.is(byListener.get('web')?.get('')?.sites.join() ?? '', guarding)
    }
})
