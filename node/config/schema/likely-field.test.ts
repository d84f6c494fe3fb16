/** What the error for an unknown field suggests. */
import test from 'ava'
import { parseYaml } from '../yaml/yaml.ts'

function errorFor(fields: string): string {
  const result = parseYaml(`sites:\n  - {name: shop, hosts: [shop.test], ${fields}}\n`)
  return result.ok ? '' : result.problems.map(({ message }) => message).join('\n')
}

for (const [fields, guess] of [
  ['sevrers: []', 'servers'],
  ['health_check: {}', 'healthCheck'],
  ['upstreams: []', 'servers'],
  ['members: []', 'servers'],
  ['domains: []', 'hosts'],
  ['tls: auto', 'certificate'],
  ['client_max_body_size: 1', 'maxRequestBodyBytes'],
  ['setRequest: []', 'headers.setRequest'],
  ['healthCheckPath: /', 'healthCheck'],
  ['paths: [{path: /a, backend: []}]', 'servers'],
])
  test(`the error for ${fields} names ${guess}`, (t) =>
    t.is(errorFor(fields), `is not a known field; did you mean "${guess}"?`))

test('a field that is like no other gets the names of a small object, and the reference for a large one', (t) => {
  t.regex(errorFor('listen: [{xyzzy: 1}]'), /valid fields: vip, address, listener/)
  t.is(errorFor('xyzzy: 1'), 'is not a known field; see docs/reference/configuration.md')
})
