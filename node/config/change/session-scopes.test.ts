/** The scopes in which the hosts of sites keep their sessions. Real visitors judge them in `features/site-identity.test.ts`. */
import test from 'ava'
import { EntryNames } from '../../state/sessions/entry-names.ts'
import { expandedOf } from '../testing/revisions.ts'
import { validateInput } from '../typed.ts'
import { followRenames, hostScopesOf, noNames } from './persistence-names.ts'

const site = (name: string, hosts: string, servers = [1, 2], memberPrefix = 'web') => ({
  name,
  hosts: hosts.split(' ').map((host) => `${host}.test`),
  servers: servers.map((number) => ({ name: memberPrefix + number, address: `10.0.0.${number}`, port: 80 })),
  persistence: { type: 'source' },
})

function namesAfter(steps: object[][], followsHosts = true) {
  const documents = steps.map((sites) => expandedOf(validateInput({ sites }).document))
  return documents.reduce(
    (names, one, at) => followRenames(documents[at - 1] ?? one, one, names, followsHosts),
    noNames,
  )
}
const scopesAfter = (...steps: object[][]): string[] =>
  [...hostScopesOf(namesAfter(steps))].flatMap(([pool, groups]) =>
    groups.map(({ hosts, scopes }) => `${pool} ${hosts.join()}: ${scopes.map(({ name }) => name).join(' ')}`),
  )

const whole = [site('shop', 'a b')]
const halves = [site('shop', 'a'), site('blog', 'b')]

test('a host that is split off reads its former scope, and one that joins a site keeps its own', (t) => {
  t.deepEqual(scopesAfter(whole, halves), ['blog b.test: blog shop'])
  t.deepEqual(scopesAfter(halves, whole), ['shop b.test: blog'])
  t.deepEqual(scopesAfter(whole, [site('store', 'a b')]), [])
  t.deepEqual(scopesAfter(whole, [site('shop', 'a b c')]), [])
})

test('bug: two sites with the same servers swap their names, and each keeps its scope', (t) => {
  const names = namesAfter([halves, [site('blog', 'a'), site('shop', 'b')]])
  t.deepEqual(Object.fromEntries(names), { blog: 'shop', shop: 'blog' })
})

test('repeated splits and joins add no scopes', (t) => {
  t.deepEqual(scopesAfter(whole, halves, whole, halves, whole, halves, whole), ['shop b.test: blog shop'])
})

test('a scope that is only read ends with its last server, its host or its type', (t) => {
  t.deepEqual(scopesAfter(whole, halves, [halves[0], site('blog', 'b', [2, 3])]), ['blog b.test: blog shop'])
  t.deepEqual(scopesAfter(whole, halves, [halves[0], site('blog', 'b', [3, 4])]), [])
  t.deepEqual(scopesAfter(halves, whole, [halves[0]]), [])
  t.deepEqual(scopesAfter(whole, halves, [halves[0], { ...halves[1], persistence: { type: 'cookie' } }]), [])
})

test('a host takes its scope out of a wildcard, and into one', (t) => {
  const [wildcard, both] = [[site('shop', '*')], [site('shop', '*'), site('blog', 'b')]]
  t.deepEqual(scopesAfter(wildcard, both), ['blog b.test: blog shop'])
  t.deepEqual(scopesAfter(both, wildcard, wildcard), ['shop b.test: blog'])
})

test('until an upgrade from 0.8.0 is finished, no host has scopes', (t) => {
  t.is(namesAfter([whole, halves], false).size, 0)
})

test('the entries of a joined site are listed under the names that its pool and members have now', (t) => {
  const names = new EntryNames(namesAfter([[halves[0], site('blog', 'b', [1, 2], 'app')], whole]), ['shop'])
  t.deepEqual([names.storedPools('shop'), names.storedPools('blog')], [['shop', 'blog'], ['-']])
  t.deepEqual([names.storedMember('blog', 'web2'), names.storedMember('shop', 'web2')], ['app2', 'web2'])
  t.deepEqual([names.configuredPool('blog'), names.configuredMember('blog', 'app2')], ['shop', 'web2'])
})

test('malformed scopes from a backup are ignored', (t) => {
  for (const text of ['', '{}', '[{"hosts":["a"],"scopes":[{"name":"a\\r\\n","members":[["m","m"]]}]}]'])
    t.deepEqual(hostScopesOf(new Map([['shop/@hosts', text]])).get('shop'), [])
})
