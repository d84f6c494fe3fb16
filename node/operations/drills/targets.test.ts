/** The requests that a drill derives from a configuration. */
import test from 'ava'
import { parseYaml } from '../../config/yaml/yaml.ts'
import { drillTargets, urlOf } from './targets.ts'
import { effectiveOf } from '../../config/testing/revisions.ts'

function urls(text: string): string[] {
  const parsed = parseYaml(`haechi: 1\nvips: [{name: main, address: 192.0.2.100}]\n${text}`)
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems))
  return drillTargets(effectiveOf(parsed.document), 'main').map(urlOf)
}

test('each site is probed by its name, and so is each path that has its own servers', (t) => {
  const sites = `sites:
  - {name: shop, hosts: [shop.test], servers: ['10.0.0.1:80'], paths: [{path: /api, servers: ['10.0.0.2:80']}]}
  - {name: blogs, hosts: ['*.blog.test'], servers: ['10.0.0.3:80']}`
  t.deepEqual(urls(sites).toSorted(), ['http://haechi-drill.blog.test/', 'http://shop.test/', 'http://shop.test/api'])
})

test('a site with a certificate is probed over HTTPS, and not at its redirect', (t) => {
  t.deepEqual(urls(`sites: [{name: shop, hosts: [shop.test], certificate: shop, servers: ['10.0.0.1:80']}]`), [
    'https://shop.test/',
  ])
})

test('a default pool is probed by the address, and a local reply is not probed', (t) => {
  const listener = `pools: [{name: app}]
listeners:
  - {name: web, vip: main, port: 8080, pool: app, routes: [{name: old, hosts: [old.test], respond: {status: 410}}]}`
  t.deepEqual(urls(listener), ['http://192.0.2.100:8080/'])
})
