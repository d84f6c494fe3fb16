/** The data plane's main thread and the proxy's workers reach the disk only through `node/base/disk/`. */
import test from 'ava'
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { importsIn, root } from './import-graph.ts'

const addon = 'loads a native addon, which only `require` can do'

/** Files that have a way of their own, and why. */
const exceptions: Record<string, string> = {
  'consensus/storage/held-files.ts': 'the data plane asks only for the files that it has read at startup',
  'libc/libc.ts': addon,
  'libc/scheduler.ts': 'reads only /proc, through a function that takes the path',
  'node/api/routes/cluster/node-address.ts': "probes the file before consensus/'s synchronous read",
  'node/cluster/control-process/repair-audit.ts': 'only the control process calls these functions',
  'node/features/scripts/engine/quickjs.ts': 'the main thread reads it at startup, and a worker after a probe',
  'node/features/scripts/watchdog/watchdog.ts': addon,
  'node/features/waf/service/engine-process.ts': 'starts Node.js, which is locked in memory',
  'node/features/waf/service/rules/source.ts': "only the engine's process reads the rules",
  'node/observe/node-log/log-sink.ts': 'has one write pending at most, and writes synchronously at exit',
  'node/traffic/forward/direct/program/object.ts': 'libbpf reads the program synchronously',
  'node/traffic/health/probe/unix-socket.ts': 'looks up the path that connect(2) also looks up synchronously',
  'node/traffic/proxy/geo/database.ts': 'requires CommonJS files while it is itself loaded',
  'node/traffic/proxy/transport/quic/load.ts': addon,
  'node/traffic/proxy/transport/uring/ring.ts': addon,
  'node/traffic/proxy/worker/parent-death.ts': 'only the control process starts a program',
}

/** Modules that are mostly for the control process and the command line, with the functions that may be imported. */
const partlyAllowed: Record<string, readonly string[]> = {
  'consensus/identity/addresses.ts': ['isWildcard', 'planAddresses', 'storeAddresses'],
  'consensus/identity/identity.ts': [
    'caFingerprint',
    'certificateFingerprint',
    'loadCredentials',
    'loadIdentity',
    'signCsr',
  ],
  'consensus/storage/durable-file.ts': ['ifPresent', 'readPlainFile', 'replaceFile'],
}

/** Other folders cannot import `kernel-files.ts`, so they may call these functions with a literal path of /proc or /sys. */
const kernelFunction = '(readdir|readFile|readlink|writeFile)Sync'
const kernelImport = new RegExp(`^import \\{( (constants|${kernelFunction}),?)+ \\} from 'node:fs'$`, 'm')
const otherThanKernelFile = new RegExp(`\\b${kernelFunction}\\b(?!\\(['\`]/(proc|sys)\\b)`, 'g')

const forbidden: readonly RegExp[] = [
  /^import (?!type |\{ constants(, type \w+)* \})[^']*'(node:)?(fs|fs\/promises|child_process)'/gm,
  /getBuiltinModule\('(node:)?(fs|fs\/promises|child_process)'\)/g,
  /\bcreateRequire\(/g,
  /(?<!typeof |\.lazy\(\s*\(\)(: \S+)? =>\s*)\bimport\(/g,
  // The functions of consensus/ that use the disk.
  /(?<!(\.run\(\s*[\w.#]+,|atStartup\()\s*\(\) =>\s*)\b(replaceFile|storeAddresses|readPlainFile|loadIdentity)\(/g,
]

const matches = (text: string, patterns: readonly RegExp[]): string[] =>
  patterns.flatMap((pattern) => [...text.matchAll(pattern)].map(([found]) => found))

function refusedImports(file: string, text: string): string[] {
  return [...text.matchAll(/^(?:import|export) (?!type )([^'=]*?) from '(\.[^']+)'/gm)].flatMap(([, names, from]) => {
    const allowed = partlyAllowed[join(dirname(file), from!)]
    if (allowed === undefined) return []
    return (names!.replaceAll(/\b(type|as) \w+/g, '').match(/[\w*]+/g) ?? []).filter((name) => !allowed.includes(name))
  })
}

function violationsIn(file: string, text: string): string[] {
  const found = file.startsWith('node/')
    ? matches(text, forbidden)
    : matches(text.replace(kernelImport, ''), [...forbidden, otherThanKernelFile])
  return [...found, ...refusedImports(file, text)]
}

/** The texts of the files that `entry` can load. Other threads and processes are started by URL, so they are left out. */
function loadedBy(entry: string): Map<string, string> {
  const read = (file: string): string => readFileSync(join(root, file), 'utf8')
  const texts = new Map([[entry, read(entry)]])
  for (const [file, text] of texts)
    for (const { to, isTypeOnly } of importsIn(file, text))
      if (!isTypeOnly && /^(?!node\/base\/disk\/).*\.ts$/.test(to) && !(to in partlyAllowed) && !texts.has(to))
        texts.set(to, read(to))
  return texts
}

const worker = loadedBy('node/traffic/proxy/worker/worker.ts')
const all = new Map([...loadedBy('node/main.ts'), ...worker])

test('the main thread and the workers use no other way to the disk than node/base/disk', (t) => {
  const found = [...all].flatMap(([file, text]) =>
    file in exceptions ? [] : violationsIn(file, text).map((one) => `${file}: ${one}`),
  )
  t.deepEqual(found, [])
})

test('every exception is still needed', (t) => {
  t.deepEqual(
    Object.keys(exceptions).filter((file) => violationsIn(file, all.get(file) ?? '').length === 0),
    [],
  )
})

test('a worker reads nothing at startup, because it can be restarted at any time', (t) => {
  t.deepEqual(
    [...worker].filter(([, text]) => text.includes('atStartup(')).map(([file]) => file),
    [],
  )
})

test('the search finds each way to the disk, and allows the wrapped ones', (t) => {
  for (const text of [
    "import { constants, readFileSync } from 'node:fs'",
    "import {\n  open,\n} from 'node:fs/promises'",
    "import * as programs from 'child_process'",
    "process.getBuiltinModule('node:fs')",
    'createRequire(import.meta.url)',
    "await import('./a.ts')",
    'await replaceFile(directory, name, text)',
    "import { initCluster, signCsr, type Identity } from '../consensus/identity/identity.ts'",
  ])
    t.is(violationsIn('node/a.ts', text).length, 1, text)
  for (const text of [
    "import { constants, type Stats } from 'node:fs'",
    "import type { ChildProcess } from 'node:child_process'",
    "disk.lazy(() => import('./a.ts'))",
    'disk.run(directory, () => replaceFile(directory, name, text))',
    'atStartup(() => loadIdentity(directory))',
  ])
    t.deepEqual(violationsIn('node/a.ts', text), [], text)
})

test('outside node/, a synchronous call is allowed only on a literal path of /proc or /sys', (t) => {
  const found = (call: string): string[] => violationsIn('vip/a.ts', `import { readFileSync } from 'node:fs'\n${call}`)
  t.deepEqual(found("readFileSync('/proc/self/status')"), [])
  for (const call of ["readFileSync('/etc/passwd')", 'readFileSync(path)', 'paths.map(readFileSync)'])
    t.deepEqual(found(call), ['readFileSync'], call)
  t.is(violationsIn('vip/a.ts', "import { readFileSync, rmSync } from 'node:fs'").length, 2)
})
