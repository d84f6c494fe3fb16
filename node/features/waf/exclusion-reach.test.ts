import test from 'ava'
import { validateDocument } from '../../config/validate.ts'
import { sitesSharingWaf } from './exclusion-reach.ts'

test('the sites that share a listener’s WAF are counted without aliases, redirects and routes that clear its exclusions', (t) => {
  const routes = [
    { name: 'api', hosts: ['shop.example'], paths: ['/api'], pool: 'a' },
    { name: 'shop', hosts: ['shop.example', 'www.shop.example'], pool: 'a' },
    { name: 'blog', hosts: ['blog.example'], pool: 'a', waf: {} },
    { name: 'wiki', hosts: ['wiki.example'], pool: 'a', clear: ['waf.exclusions'] },
    { name: 'old', hosts: ['old.example'], redirect: { scheme: 'https' } },
  ]
  const listeners = [{ name: 'web', address: '127.0.0.1', port: 80, waf: {}, routes }]
  const result = validateDocument({ haechi: 1, pools: [{ name: 'a' }], listeners })
  t.deepEqual(result.ok && sitesSharingWaf(result.document, 'web'), ['shop.example', 'blog.example'])
})
