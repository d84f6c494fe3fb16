/** The import rules of the architecture, read from the real import graph. */
import test from 'ava'
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { codeFiles, cycles, importsIn, readImports, root } from './import-graph.ts'

/** Tests and their helpers. The rules about folders do not apply to them. */
const testCode = /\.(test|fixture)\.tsx?$|\/(testing|fixture)\//

/** What runs in the browser. */
const consoleCode = '^(webui/|node/features/(\\w+/)?(console|messages|finding-kinds\\.ts))'

const apiTypes = '^node/(api/|features/\\w+/api-schemas\\.ts$)'

/** The layers of `node/`, from the top. Features stand beside them, and have their own rules. */
const layers = [
  'cli',
  'child',
  'api',
  'import',
  'changes',
  'cluster',
  'services',
  'operations',
  'traffic',
  'observe',
  'state',
  'config',
  'base',
]

/** Forbidden imports, as patterns. `$1` in a target is the first group of the importer's pattern. */
const rules = [
  ...layers
    .slice(1)
    .map((layer, index) => ({
      name: 'a layer imports only those below it',
      from: { path: `^node/${layer}/`, pathNot: testCode.source },
      to: { path: `^node/(${layers.slice(0, index + 1).join('|')})/` },
    })),
  {
    name: 'messages and libc import nothing else of the product',
    from: { path: '^(messages|libc)/' },
    to: { path: '^(messages|libc|consensus|vip|node|webui|appliance-image|cluster-tests)/', pathNot: '^$1/' },
  },
  {
    name: 'consensus imports neither vip nor node',
    from: { path: '^consensus/' },
    to: { path: '^(vip|node|webui|cluster-tests)/' },
  },
  {
    name: 'vip imports neither consensus nor node',
    from: { path: '^vip/' },
    to: { path: '^(consensus|node|webui|cluster-tests)/' },
  },
  {
    name: 'node/base/bytes imports nothing else of the product',
    from: { path: '^node/base/bytes/' },
    to: { path: '^(node|consensus|vip|webui|cluster-tests)/', pathNot: '^node/base/bytes/' },
  },
  {
    name: 'node/base/hpack imports only node/base/bytes',
    from: { path: '^node/base/hpack/', pathNot: testCode.source },
    to: { path: '^(node|consensus|vip|webui|cluster-tests)/', pathNot: '^node/base/(hpack|bytes)/' },
  },
  {
    name: 'node/traffic/proxy imports bytes, config, disk, fair-queue, features, health, hpack, http2, native, sessions, slices, threads, x509 and observe only',
    from: { path: '^node/traffic/proxy/' },
    to: {
      path: '^(node|consensus|vip|webui|cluster-tests)/',
      pathNot:
        '^node/(traffic/(proxy|health)|base/(bytes|disk|fair-queue|hpack|http2|native|slices|threads|x509)|config|features|state/sessions|observe)/',
    },
  },
  {
    name: 'the core imports features only through the lists in node/features',
    from: {
      path: '^(messages|libc|consensus|vip|node|webui|appliance-image)/',
      pathNot: ['^node/features/', '^webui/browser/', testCode.source],
    },
    to: { path: '^node/features/\\w+/' },
  },
  {
    name: "a feature imports only another's exports.ts",
    from: { path: '^node/features/(\\w+)/', pathNot: testCode.source },
    to: { path: '^node/features/\\w+/', pathNot: ['^node/features/$1/', '/exports\\.ts$'] },
  },
  {
    name: "a feature's filter imports neither the API, the state, consensus nor a service",
    from: { path: '^node/features/\\w+/filter/', pathNot: testCode.source },
    to: { path: '^(consensus|vip|node/(api|cli|state/(?!sessions/)|services|features/\\w+/(service/|api|cli)))' },
  },
  {
    name: 'the console imports only node/api, the API schemas of features, the field metadata, the revision, the expansion of sites, the rule of inheritance, the places of listeners, the service templates, the readers of text, certificate files and access lists, the three-way merge, the query that accepts effects, the judgment of members and the texts of findings',
    from: { path: consoleCode, pathNot: '^webui/(fixture|browser)/' },
    to: {
      path: '^(node|consensus|vip|cluster-tests)/',
      pathNot: [
        apiTypes,
        '^node/config/(field-metadata|access-list-file|change/three-way|templates/\\w+|values/(compare|fields|host-patterns|listener-address|route-kinds|server-url|site-path|text))\\.ts$',
        '^node/config/(expansion/(expand|origins|own-pools|site-routes|write-back)|inheritance/\\w+|revision/revision|sites/reach)\\.ts$',
        '^node/changes/effects/accept-query\\.ts$',
        '^node/traffic/certificates/file-text\\.ts$',
        '^node/observe/findings/(member-state|texts)\\.ts$',
        consoleCode,
      ],
    },
  },
  {
    name: 'the console imports types only',
    from: { path: consoleCode, pathNot: '^webui/(fixture|browser)/' },
    to: { path: apiTypes },
    allowsTypes: true,
  },
  {
    name: 'only the revision makes the effective form of a document',
    from: { path: '.', pathNot: '^node/config/revision/' },
    to: { path: '^node/config/revision/effective\\.ts$' },
  },
  {
    name: 'the product does not import its tests or labs',
    from: { path: '^(consensus|vip|node|webui|appliance-image)/', pathNot: '\\.test\\.tsx?$|/scenarios/' },
    to: { path: '^cluster-tests/|/scenarios/|/fixture/|\\.test\\.ts$', pathNot: '^webui/fixture/' },
  },
  {
    name: 'only routes, commands, console pages and wiring import node/api or node/cli',
    from: {
      path: '^node/',
      pathNot: [
        '^node/(api|cli|child)/',
        '^node/main\\.ts$',
        '^node/features/(\\w+/)?(api|cli|console)',
        testCode.source,
      ],
    },
    to: { path: '^node/(api|cli)/' },
  },
  {
    name: 'only node/traffic/proxy/listener and node/traffic/proxy/pool import a codec',
    from: { path: '^node/', pathNot: ['^node/traffic/proxy/(listener|pool|http[123])/', testCode.source] },
    to: { path: '^node/traffic/proxy/http[123]/' },
  },
  {
    name: 'a codec imports no other codec',
    from: { path: '^node/traffic/proxy/(http[123])/', pathNot: testCode.source },
    to: { path: '^node/traffic/proxy/http[123]/', pathNot: '^node/traffic/proxy/$1/' },
  },
]

const imports = readImports()

function matches({ path, pathNot = [] }, file: string, group = ''): RegExpExecArray | null {
  const exec = (pattern: string) => new RegExp(pattern.replace('$1', group)).exec(file)
  return [pathNot].flat().some(exec) ? null : exec(path)
}

function brokenRules(all): string[] {
  return rules.flatMap(({ name, from, to, allowsTypes = false }) =>
    all.flatMap((one) => {
      const importer = matches(from, one.from)
      const isBroken =
        importer !== null && matches(to, one.to, importer[1]) !== null && !(allowsTypes && one.isTypeOnly)
      return isBroken ? [`${name}: ${one.from} → ${one.to}`] : []
    }),
  )
}

test('the import graph keeps the rules', (t) => {
  t.deepEqual(brokenRules(imports), [])
  t.deepEqual(
    cycles(
      imports.filter(({ isTypeOnly }) => !isTypeOnly),
      (file) => file,
    ),
    [],
  )
  // A graph that was not read would break no rule either.
  const edges = imports.map(({ from, to }) => `${from} → ${to}`)
  t.true(edges.includes('node/heart.ts → consensus/open.ts'))
  t.true(edges.includes('node/main.ts → node/base/ipc/link.ts'))
  t.true(edges.some((edge) => edge.startsWith('webui/') && edge.endsWith('node/api/contract/types.ts')))
})

test('the rules apply to every form of import', (t) => {
  const target = "'../../node/api/server.ts'"
  const broken = (text: string): number => brokenRules(importsIn('webui/src/a.ts', text)).length
  const loading = [`import ${target}`, `import {\n  a,\n  type B,\n} from ${target}`, `export * from ${target}`]
  for (const text of [...loading, `await import(${target})`, `require(${target})`]) t.is(broken(text), 1, text)
  for (const text of [`import type { B } from ${target}`, `let a: typeof import(${target})`])
    t.is(broken(text), 0, text)
  t.deepEqual(brokenRules(importsIn('node/traffic/proxy/http1/a.ts', "import '../http2/b.ts'\nimport './c.ts'")), [
    'a codec imports no other codec: node/traffic/proxy/http1/a.ts → node/traffic/proxy/http2/b.ts',
  ])
})

test('every folder of node/ is a layer or holds the features', (t) => {
  const folders = new Set(codeFiles().flatMap((file) => /^node\/([^/]+)\//.exec(file)?.[1] ?? []))
  t.deepEqual([...folders].toSorted(), [...layers, 'features'].toSorted())
  t.true(folders.size <= 14)
})

test('a layer may import a lower layer, but not even a type from a higher one', (t) => {
  const [higher, lower] = ['node/cluster/a.ts', 'node/state/b.ts']
  t.deepEqual(brokenRules([{ from: higher, to: lower, isTypeOnly: false }]), [])
  t.is(brokenRules([{ from: lower, to: higher, isTypeOnly: true }]).length, 1)
})

test('a feature is reached only through a list, or from another feature through its exports', (t) => {
  const broken = (from: string, to: string): number => brokenRules([{ from, to, isTypeOnly: true }]).length
  t.is(broken('node/child/a.ts', 'node/features/waf/rules.ts'), 1)
  t.is(broken('node/features/rules.ts', 'node/features/waf/rules.ts'), 0)
  t.is(broken('node/features/gslb/rules.ts', 'node/features/geo/schema.ts'), 1)
  t.is(broken('node/features/gslb/rules.ts', 'node/features/geo/exports.ts'), 0)
  t.is(broken('node/features/gslb/rules.ts', 'node/features/gslb/schema.ts'), 0)
})

const folderCycles = (pairs): string[] =>
  cycles(
    pairs.map(([from, to]) => ({ from, to })),
    dirname,
  )

test('a cycle between folders is reported with the imports that form it', (t) => {
  const acyclic = [
    ['a/1.ts', 'a/2.ts'],
    ['a/1.ts', 'a/b/1.ts'],
    ['a/b/1.ts', 'c/1.ts'],
    ['d/1.ts', 'a/1.ts'],
  ]
  t.deepEqual(folderCycles(acyclic), [])
  t.deepEqual(folderCycles([...acyclic, ['c/2.ts', 'a/2.ts']]), [
    'a/1.ts imports a/b/1.ts, and a/b → c → a',
    'a/b/1.ts imports c/1.ts, and c → a → a/b',
    'c/2.ts imports a/2.ts, and a → a/b → c',
  ])
})

const sources = codeFiles().filter((file) => !testCode.test(file))

/** A list of features, and each role file of a feature, belongs to another layer and so is a unit of its own. */
const unitOf = (file: string): string => (/^node\/features\/(\w+\/)?[^/]+$/.test(file) ? file : dirname(file))

test('there are no import cycles between folders, type imports included', (t) => {
  const isSource = new Set(sources)
  const amongSources = imports.filter(({ from, to }) => isSource.has(from) && isSource.has(to))
  t.true(amongSources.length > sources.length)
  const found = cycles(amongSources, unitOf)
  t.is(found.length, 0, found.join('\n'))
})

test('the files of the HAProxy importer form no import cycle, type imports included', (t) => {
  const own = imports.filter(({ from }) => from.startsWith('node/import/haproxy/'))
  t.true(own.length > 0)
  t.deepEqual(
    cycles(own, (file) => file),
    [],
  )
})

test('node/main.ts and node/heart.ts together have at most 500 lines', (t) => {
  const linesOf = (file: string): number => readFileSync(join(root, file), 'utf8').split('\n').length - 1
  const lines = linesOf('node/main.ts') + linesOf('node/heart.ts')
  t.true(lines <= 500, `they have ${lines} lines; they are for wiring only`)
})
