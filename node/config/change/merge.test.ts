/** Tests merging partial documents, and updating YAML files without losing their comments and style. */
import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import * as fc from 'fast-check'
import { canonicalText } from '../schema/canonical.ts'
import { arbitraryDocument, randomness } from '../fixture/documents.ts'
import { mergeParts, parsePart, validatePart } from './merge.ts'
import { planOf } from './plan.ts'
import type { ConfigurationDocument } from '../schema/document.ts'
import { validateDocument, type ValidationResult, withoutDefaults } from '../validate.ts'
import { updateYaml } from '../export/update.ts'
import { parseYaml, toYaml } from '../yaml/yaml.ts'

const documentOf = (text: string): ConfigurationDocument => {
  const result = parseYaml(text)
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

test('a document that is split into parts merges back, in any order', async (t) => {
  await fc.assert(
    fc.property(arbitraryDocument, (document) => {
      const { pools, listeners, ...rest } = withoutDefaults(document)
      const parts = [{ pools: pools ?? [] }, { listeners: listeners ?? [] }, rest]
      const same = (result: ValidationResult) =>
        t.is(result.ok ? canonicalText(result.document) : JSON.stringify(result), canonicalText(document))
      same(validateDocument(mergeParts({}, parts).value))
      same(validateDocument(mergeParts({}, parts.toReversed()).value))
      // Merging a part over its own document changes nothing. Pruning everything leaves only the part.
      for (const part of parts) same(atOnce(validatePart(document, part, [])))
      same(atOnce(validatePart(document, document, ['*'])))
    }),
    randomness(t, 40),
  )
})

test('two parts that define the same object conflict, and each merged field is traced to its part', (t) => {
  const parts = [
    { pools: [{ name: 'a' }], failover: { preempt: true, timing: 'wan' } },
    { pools: [{ name: 'b' }, { name: 'a' }], failover: { timing: 'wan', spread: true } },
  ]
  const merged = mergeParts({ pools: [{ name: 'x' }] }, parts)
  t.deepEqual(merged.problems, [
    { part: 1, field: '/pools/1/name', message: 'a is in two parts', other: 0 },
    { part: 1, field: '/failover/timing', message: 'is in two parts', other: 0 },
  ])
  t.deepEqual(merged.origin('/pools/2/members/0'), { part: 1, field: '/pools/0/members/0' })
  t.is(merged.origin('/pools/0/name'), undefined, 'it was there before')
  t.deepEqual(merged.origin('/failover/preempt'), { part: 0, field: '/failover/preempt' })
})

test('problems in a part have its line numbers, and problems in the base document have none', (t) => {
  const base = documentOf(
    'haechi: 1\npools: [{ name: web }]\nlisteners: [{ name: front, address: 127.0.0.1, port: 80, pool: web }]\n',
  )
  const wrong = atOnce(parsePart('pools:\n  - name: new\n    retries: x\n', base, []))
  t.like(wrong, { ok: false, problems: [{ field: '/pools/1/retries', line: 3 }] })
  const pruned = atOnce(parsePart('pools:\n  - name: new\n', base, ['we*']))
  if (pruned.ok) return t.fail()
  t.is(pruned.problems[0]!.line, undefined)
  t.regex(pruned.problems[0]!.field, /^\/listeners\/0/)
  t.deepEqual(mergeParts({}, [JSON.parse('{"__proto__": {"a": 1}}')]).value['a'], undefined)
})

test('a plan counts objects, and a reordering alone counts as a change', (t) => {
  const before = documentOf('haechi: 1\npools: [{ name: a }, { name: b }, { name: c }]\n')
  const counts = (text: string) => {
    const { add, change, remove } = planOf(before, documentOf(text), 'a', 'b')
    return [add, change, remove]
  }
  t.deepEqual(counts('pools: [{ name: a, retries: 9 }, { name: c }, { name: d }]\nfailover: {}'), [2, 1, 1])
  t.deepEqual(counts('pools: [{ name: c }, { name: b }, { name: a }]'), [0, 1, 0])
  t.deepEqual(counts('pools: [{ name: a }, { name: b }, { name: c }]'), [0, 0, 0])
})

const written = `# The shop. Ask Kim before you change anything.

pools:
  # Two servers in the cellar.
  - name: web
    retries: 2 # as agreed
    members:
      - { name: a, address: 192.0.2.1, port: 80 } # the old one
      - { name: b, address: 192.0.2.2, port: 80, weight: 100 }
  - name: 'db'   # not ours
listeners:
  - name: front
    address: 127.0.0.1
    port: 80
    pool: web
`

test('updating a YAML file preserves its comments, order and style', (t) => {
  const unchanged = updateYaml(written, documentOf(written))
  t.deepEqual(unchanged, { ok: true, text: written }, 'what says the same stays to the letter')
  const next = documentOf(`
pools:
  - name: new
  - name: web
    retries: 3
    balance: least-connections
    members:
      - { name: c, address: 192.0.2.3, port: 80 }
      - { name: a, address: 192.0.2.1, port: 8080 }
listeners:
  - { name: front, address: 127.0.0.1, port: 80, pool: web }
`)
  const updated = updateYaml(written, next)
  if (!updated.ok) return t.fail(JSON.stringify(updated.problems))
  t.deepEqual(documentOf(updated.text), next)
  for (const comment of ['# The shop. Ask Kim', '# Two servers in the cellar.', 'retries: 3 # as agreed'])
    t.true(updated.text.includes(comment), updated.text)
  t.regex(updated.text, /\{ name: a, address: 192\.0\.2\.1, port: 8080 \} # the old one/)
  t.regex(updated.text, /\{ name: c, address: 192\.0\.2\.3, port: 80 \}/)
  t.false(updated.text.includes('not ours'), 'the comment of what is gone goes with it')
})

test('updating a partial file changes only the objects that it contains', (t) => {
  const part = 'pools:\n  - name: gone\n  - name: db # ours\n'
  const next = documentOf('haechi: 1\npools: [{ name: web }, { name: db, retries: 7 }]\nfailover: {}\n')
  t.deepEqual(updateYaml(part, next, { isPart: true }), {
    ok: true,
    text: 'pools:\n  - name: db # ours\n    retries: 7\n',
  })
})

test('updating a file preserves the aliases that still match, and expands the others', (t) => {
  const text =
    'pools:\n  - name: a\n    members: &m\n      - { name: x, address: 192.0.2.1, port: 80 }\n  - name: b\n    members: *m\n  - name: c\n    members: *m\n'
  const next = documentOf(text.replace('name: c\n    members: *m', 'name: c\n    members: []'))
  const updated = updateYaml(text, next)
  if (!updated.ok) return t.fail()
  t.deepEqual(documentOf(updated.text), next)
  t.regex(updated.text, /name: b\n {4}members: \*m/)
})

test('any file parses to the target document after an update', async (t) => {
  await fc.assert(
    fc.property(arbitraryDocument, arbitraryDocument, fc.boolean(), (before, after, omitDefaults) => {
      const updated = updateYaml(toYaml(before, { omitDefaults }), after)
      if (!updated.ok) throw new Error(JSON.stringify(updated.problems))
      t.is(canonicalText(documentOf(updated.text)), canonicalText(after), updated.text)
      const again = updateYaml(updated.text, after)
      t.is(again.ok && again.text, updated.text, 'and again it changes nothing')
    }),
    randomness(t, 60),
  )
})

const staff = '{ name: staff, users: [{ name: a, password: long-enough-1 }] }'
const cluster = documentOf(`haechi: 1
failover: { timing: wan, track: [10.1.0.2], membersOutOfReach: stay }
authProviders: { basic: [${staff}] }
dns: { resolvers: [{ address: 10.1.0.53 }] }
`)
const sections = `failover: { preferredNode: lb1 }
authProviders:
  basic:
    - ${staff.replace('staff', 'shop')}
dns: { resolvers: [{ address: 10.1.0.54 }] }
`
const merged = (text: string, base = cluster): ConfigurationDocument => {
  const result = atOnce(parsePart(text, base, []))
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

test('a part that adds keeps the settings and entries of every section, and a second apply changes nothing', (t) => {
  const part = `${sections}x-haechi-part: add\n`
  const after = merged(part)
  t.deepEqual(after.failover, { ...cluster.failover, preferredNode: 'lb1' })
  t.like(after, {
    authProviders: { basic: [{ name: 'staff' }, { name: 'shop' }] },
    dns: { resolvers: [{ address: '10.1.0.53' }, { address: '10.1.0.54' }] },
  })
  t.like(planOf(cluster, after, 'a', 'b'), { add: 1, change: 2, remove: 0 })
  t.deepEqual(merged(part, after), after)
  t.like(atOnce(parsePart(part.replace('name: a,', 'name: a, nosuch: 1,'), cluster, [])), {
    problems: [{ field: '/authProviders/basic/1/users/0/nosuch', line: 4 }],
  })
  t.like(atOnce(parsePart('x-haechi-part: ad\n', cluster, [])), { problems: [{ field: '/x-haechi-part' }] })
})

test('any other part keeps the settings that it omits too, but replaces a list without names', (t) => {
  const after = merged(sections)
  t.deepEqual(after.failover, { ...cluster.failover, preferredNode: 'lb1' })
  t.deepEqual(after.dns!.resolvers, [{ address: '10.1.0.54', port: 53 }])
})

test('a part clears a section or one of its settings, and the plan counts the settings that go as removed', (t) => {
  const after = merged(`${sections}clear: [failover]`)
  t.like(planOf(cluster, after, 'a', 'b'), { add: 1, change: 2, remove: 3 })
  t.like(merged('clear: [failover.timing, dns]'), {
    failover: { timing: undefined, track: ['10.1.0.2'] },
    dns: undefined,
  })
  for (const name of ['failover.timeing', 'pools'])
    t.like(atOnce(parsePart(`\nclear: [${name}]`, cluster, [])), { problems: [{ field: '/clear/0', line: 2 }] })
})

const webhook = (name: string): string =>
  `alarms: { webhooks: [{ name: ${name}, url: 'https://192.0.2.1/${name}' }] }\n`

test('bug: a part with one webhook keeps the on-call pager; its export leaves that out, and only pruning removes one', (t) => {
  const namesIn = ({ alarms }: ConfigurationDocument): string[] => alarms!.webhooks.map(({ name }) => name)
  const both = merged(webhook('shop-chat'), merged(webhook('on-call')))
  t.deepEqual(namesIn(both), ['on-call', 'shop-chat'])
  const exported = updateYaml(webhook('shop-chat').replace('1/shop', '1/old'), both, { isPart: true })
  t.deepEqual(exported.ok && documentOf(exported.text), documentOf(webhook('shop-chat')))
  const pruned = atOnce(parsePart('alarms: {}', both, ['shop-*']))
  t.deepEqual(pruned.ok && namesIn(pruned.document), ['on-call'])
})

const teamFile = (team: string): string => `authProviders:
  basic: [${staff.replace('staff', team)}]
monitors:
  - { name: ${team}, url: 'http://192.0.2.1/${team}' }
`
const entryNames = ({ authProviders, monitors = [] }: ConfigurationDocument): string =>
  [...(authProviders?.basic ?? []), ...monitors].map(({ name }) => name).join(' ')
const twoTeams = (): ConfigurationDocument => merged(teamFile('wiki'), documentOf(`haechi: 1\n${teamFile('shop')}`))

test('bug: a team’s part keeps the providers and monitors of another team, and its export leaves them out', (t) => {
  const both = twoTeams()
  t.is(entryNames(both), 'shop wiki shop wiki')
  t.deepEqual(merged(teamFile('shop'), both), both)
  const exported = updateYaml(teamFile('wiki').replace('/wiki', '/old'), both, { isPart: true })
  t.regex(exported.ok ? exported.text : '', /192\.0\.2\.1\/wiki/)
  t.notRegex(exported.ok ? exported.text : 'shop', /shop/)
})

test('the export of a part gains no list that only another team uses', (t) => {
  const both = merged(`authProviders: { jwt: [{ name: api, secret: ${'s'.repeat(32)} }] }`, twoTeams())
  const exported = updateYaml(teamFile('wiki').replace('/wiki', '/old'), both, { isPart: true })
  t.notRegex(exported.ok ? exported.text : 'jwt', /jwt/)
})

test('pruning removes the omitted entries of the sections that a part has', (t) => {
  const pruned = (text: string): string => {
    const result = atOnce(parsePart(text, twoTeams(), ['wiki*']))
    return result.ok ? entryNames(result.document) : JSON.stringify(result.problems)
  }
  t.is(pruned(teamFile('wiki')), 'shop wiki shop wiki')
  t.is(pruned('authProviders: {}\nmonitors: []\n'), 'shop shop')
  t.is(pruned('monitors: []\n'), 'shop wiki shop')
})

test('several files share such a section, unless they define the same entry', (t) => {
  const file = (name: string) => ({ authProviders: { basic: [{ name }] } })
  const { problems, origin } = mergeParts({}, [file('shop'), file('wiki')])
  t.deepEqual(problems, [])
  for (const part of [0, 1])
    t.deepEqual(origin(`/authProviders/basic/${part}/users`), { part, field: '/authProviders/basic/0/users' })
  t.deepEqual(mergeParts({}, [file('shop'), file('shop')]).problems, [
    { part: 1, field: '/authProviders/basic/0/name', message: 'shop is in two parts', other: 0 },
  ])
})
