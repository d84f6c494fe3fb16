/** The precedence of entries, validation, revisions and map files. */
import test from 'ava'
import { diffDocuments } from '../../config/change/diff.ts'
import { parseSharing } from '../../config/parts.ts'
import { canonicalText } from '../../config/schema/canonical.ts'
import { atOnce } from '../../base/slices/steps.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { validateInput } from '../../config/typed.ts'
import { frozen } from '../../config/values/frozen.ts'
import { mapSetOf } from '../../traffic/proxy/runtime/maps.ts'
import { ProblemList } from '../../config/schema/complete.ts'
import { editEntries } from './entries.ts'
import { readMapFile } from './map-file.ts'
import { mapsRules } from './rules.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

function valid(input: object, known?: ConfigurationDocument): ConfigurationDocument {
  const result = validateInput(input, { known: known && revisionOf(known) })
  if (!result.ok) throw new Error(result.problems.map(({ field, message }) => `${field}: ${message}`).join('\n'))
  return frozen(result.document)
}

/** Each entry's value is its index. */
function lookups(settings: object, keys: readonly object[], asked: readonly string[]): string {
  const entries = keys.map((key, value) => ({ value, ...key }))
  const table = mapSetOf(valid({ maps: [{ name: 'm', default: '-', ...settings, entries }] }).maps).get('m')!
  return asked.map((key) => table.lookupText(key)).join(' ')
}

test('the most specific entry wins, or the first that is listed', (t) => {
  const keys = [{ regex: '^w' }, { prefix: 'www.' }, { suffix: '.org' }, { suffix: '.a-b.org' }, { exact: 'x.a-b.org' }]
  const asked = ['x.a-b.org', 'y.a-b.org', 'www.org', 'www.net', 'w', 'X.ORG', '']
  t.is(lookups({}, keys, asked), '4 3 2 1 0 - -')
  t.is(lookups({ order: 'listed' }, keys, asked), '2 2 0 0 0 - -')
})

test('ignoreCase applies to entries and keys, and captures keep their case', (t) => {
  const keys = [{ exact: '/Aa' }, { prefix: '/한B' }, { exact: '' }, { regex: '^x(y)?(.*)', value: '$1$2$$' }]
  t.is(lookups({ ignoreCase: true }, keys, ['/aA', '/한bc', '', 'xQ']), '0 1 2 Q$')
})

test('the smallest network wins, within its address family', (t) => {
  const keys = ['0.0.0.0/0', '10.0.0.0/9', '10.1.2.3', '2001:db8::/33'].map((network) => ({ network }))
  t.is(
    lookups({}, keys, ['10.128.0.0', '10.127.0.1', '::ffff:10.1.2.3', '2001:DB8:7fff::1', '2001:db8:8000::', 'x']),
    '0 1 2 3 - -',
  )
})

test('a faulty map is refused, with its field', (t) => {
  const refuses = (message: RegExp, map: object, keys: object[] = [], route: object = { respond: {} }): unknown =>
    t.throws(
      () =>
        valid({
          maps: [{ name: 'm', ...map, entries: keys.map((key) => ({ value: 'v', ...key })) }],
          listeners: [{ name: 'l', address: '127.0.0.1', port: 80, routes: [{ name: 'r', ...route }] }],
        }),
      { message },
    )
  refuses(/entries\/0: needs exactly one/, {}, [{ exact: 'a', prefix: 'a' }])
  refuses(/entries\/1: .*already/, { ignoreCase: true }, [{ exact: 'a' }, { exact: 'A' }])
  refuses(/entries\/1: .*already/, {}, [{ network: '10.0.0.1' }, { network: '10.0.0.1/32' }])
  for (const network of ['10.0.0.1/8', '0.0.0.0/', '::ffff:10.0.0.0/104'])
    refuses(/entries\/0\/network/, {}, [{ network }])
  refuses(/entries\/0\/value: .*control/, {}, [{ exact: 'a', value: 'a\r\nb' }])
  refuses(/entries\/0\/value: \$2/, {}, [{ regex: '(a)', value: '$2' }])
  refuses(/cycle/, { key: '${map.m}' })
  refuses(/key: .*geoDatabases/, { key: '$geo_country' })
  refuses(/poolMap: .*`key`/, {}, [], { poolMap: 'm' })
  refuses(/entries\/0\/value: .*no pool/, { key: '$host' }, [{ regex: '(.*)', value: '$1' }], { poolMap: 'm' })
  refuses(/location: .*other/, {}, [], { redirect: { location: '/${map.other}' } })
})

test('an unrelated change does not compile a map again, and a diff has only the changed entry', (t) => {
  const entries = Array.from({ length: 3000 }, (_, i) => ({ exact: `k${i}`, value: `v${i}` }))
  const first = valid({ maps: [{ name: 'm', entries }] })
  const table = mapSetOf(first.maps).get('m')!
  t.true(entries.every(({ exact, value }) => table.lookupText(exact) === value))
  const second = valid({ maps: [{ name: 'other' }, { name: 'm', entries }] }, first)
  t.is(mapSetOf(second.maps).get('m')!.id, table.id)
  const third = valid({ maps: [{ name: 'm', entries: entries.toSpliced(7, 1) }] }, first)
  t.like(diffDocuments(first, third), [{ path: 'maps/m/entries', before: JSON.stringify([entries[7]]), after: '[]' }])
})

test('the text of a map is written and parsed in steps as JSON would be', (t) => {
  const entries = Array.from({ length: 2500 }, (_, i) => ({ prefix: `${i}"},{"name":"m\\`, value: '}]}한' }))
  const empty = valid({})
  const document = valid(
    { maps: [{ name: 'e' }, { name: 'm', default: '"entries":[', variables: true, entries }] },
    empty,
  )
  t.is(canonicalText(document), JSON.stringify(document))
  const parsed = atOnce(parseSharing(canonicalText(document), empty)) as ConfigurationDocument
  t.is(JSON.stringify(parsed), JSON.stringify(document))
  t.true(parsed.maps!.every((map) => Object.isFrozen(map)))
})

test('a setting that a rewrite with last skips gets a warning', (t) => {
  const routes = [
    { name: 'r', paths: ['/a'], rewrite: { prefix: '/b', last: true }, headers: { removeRequest: ['X-A'] } },
  ]
  const document = valid({ listeners: [{ name: 'l', address: '127.0.0.1', port: 80, routes }] })
  t.like(mapsRules.warnings!(document), [{ field: '/listeners/0/routes/0/headers' }])
})

test('map files are read as HAProxy, nginx and spreadsheets write them', (t) => {
  for (const text of [
    '# hosts\na  1\n\n b\tx y \na 1',
    'a 1; # one\n"b" \'x y\';',
    'Key,Value\na,1\n"b","x y"\n,',
    'sep=;\na;1\nb;x y',
    'a, 1\nb, x y',
  ])
    t.deepEqual(
      readMapFile(text, { match: 'exact' }),
      {
        entries: [
          { exact: 'a', value: '1' },
          { exact: 'b', value: 'x y' },
        ],
        problems: [],
      },
      text,
    )
  t.deepEqual(
    readMapFile('a 1\nb\na 2', { match: 'exact' }).problems.map(({ line }) => line),
    [2, 3],
  )
  t.like(readMapFile('10.0.0.1/8 a', { match: 'network' }).problems, [{ line: 1 }])
})

test('keys for paths, hosts and addresses match in every spelling', (t) => {
  const paths = [{ exact: '/café' }, { prefix: '/%7ea//' }, { exact: '/a@b' }, { regex: '^/%c3%a9@(.*)', value: '$1' }]
  t.is(lookups({ key: '$path' }, paths, ['/caf%c3%a9', '/~a/x', '/a%40b', '/%C3%A9%40x', '/A@b']), '0 1 2 x -')
  const hosts = [{ exact: 'A.Example.' }, { suffix: '.bücher.de' }, { prefix: 'WWW.' }, { regex: '^API' }]
  t.is(lookups({ key: '${host}' }, hosts, ['a.example', 'a.xn--bcher-kva.de', 'www.a', 'api.a', 'wwwa']), '0 1 2 3 -')
  t.is(lookups({ key: '$host$path' }, [{ prefix: 'A.example/É' }], ['a.example/%C3%89x']), '0')
  t.is(lookups({ key: '$client_ip' }, [{ exact: '2001:DB8:0::01' }], ['2001:db8::1']), '0')
  t.is(lookups({ key: '${query.a}' }, [{ exact: 'A%40' }], ['A%40', 'A@', 'a%40']), '0 - -')
})

test('an edit replaces or removes every spelling of its key', (t) => {
  const entries = ['A.example', 'a.example'].map((exact) => ({ exact, value: 'old' }))
  const map = valid({ maps: [{ name: 'm', key: '$host', entries }] }).maps![0]!
  const set = [{ exact: 'a.example', value: 'new' }]
  t.deepEqual(atOnce(editEntries(map, { set }, new ProblemList())), set)
  t.deepEqual(atOnce(editEntries(map, { remove: [{ exact: 'a.example.' }] }, new ProblemList())), [])
})

test('a file keeps the match types of the entries that it replaces', (t) => {
  const network = { network: '10.0.0.0/8', value: 'x' }
  t.deepEqual(readMapFile('::1 x', { present: [network] }).entries, [{ network: '::1', value: 'x' }])
  const present = [network, { suffix: '.org', value: 'x' }]
  t.deepEqual(readMapFile('10.0.0.0/8 x\n.org x', { present }).entries, present)
  t.regex(readMapFile('.net x', { present }).problems[0]!.message, /several match types/)
})
