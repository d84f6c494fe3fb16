/**
 * `npm run bench -- reaction [--case NAME,…] [--json FILE]`: how soon clients and nodes see a failure or a change. Each
 * case runs a test, and compares the times that it logs with a limit. Exits with 1 if a test fails or a limit is missed.
 */
import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { loggedTimes } from '../../testing/logged-times.ts'

interface Case {
  /** Relative to `cluster-tests/`. */
  readonly file: string
  /** Selects tests by title. Default: all, for a file whose tests build on each other. */
  readonly match?: string
  readonly limitMs: number
  /** Logged times that have their own limit, by name. */
  readonly otherLimitsMs?: Readonly<Record<string, number>>
  /** Further options of the test runner. */
  readonly options?: readonly string[]
}

const stallLimitMs: number = 100
/** The large site runs bundled code, like an installed node. */
const bundled: readonly string[] = ['--as-tier', '--verbose']

const cases: Readonly<Record<string, Case>> = {
  'event-source': { file: 'e2e/client-resets.long.test.ts', match: 'an EventSource*', limitMs: 1500 },
  http3: { file: 'e2e/http3.long.test.ts', match: 'after a power-off*', limitMs: 1000 },
  'http3-active-active': { file: 'e2e/http3.long.test.ts', match: 'in active-active*', limitMs: 2000 },
  gslb: { file: 'interop/gslb.system.test.ts', limitMs: 6000 },
  consul: { file: 'interop/consul.system.test.ts', match: 'a cluster follows*', limitMs: 1000 },
  kubernetes: { file: 'interop/kubernetes.system.test.ts', limitMs: 1000 },
  xds: { file: 'interop/xds.system.test.ts', limitMs: 1000 },
  'xds-python': { file: 'interop/xds.long.test.ts', match: '*Python*', limitMs: 1000 },
  'kubernetes-scale': {
    file: 'interop/kubernetes-scale.long.test.ts',
    limitMs: 1000,
    otherLimitsMs: { 'longest stall': stallLimitMs },
    options: bundled,
  },
  'xds-large-site': { file: 'interop/xds-large-site.long.test.ts', limitMs: stallLimitMs, options: bundled },
  'snmp-large-site': { file: 'interop/snmp-large-site.long.test.ts', limitMs: stallLimitMs, options: bundled },
}

const { values } = parseArgs({ options: { case: { type: 'string' }, json: { type: 'string' } } })
const names = values.case?.split(',') ?? Object.keys(cases)
const unknown = names.find((name) => !Object.hasOwn(cases, name))
if (unknown !== undefined) {
  console.error(`--case: expected ${Object.keys(cases).join(', ')}; found "${unknown}"`)
  process.exit(2)
}

const results = []
for (const name of names) {
  const { file, match, limitMs: defaultLimitMs, otherLimitsMs, options = [] } = cases[name]!
  const args = ['--fail-on-skip', `cluster-tests/${file}`, ...(match === undefined ? [] : ['--match', match])]
  const { status, stdout } = spawnSync(process.execPath, ['cluster-tests/run-tests.ts', ...options, ...args], {
    cwd: join(import.meta.dirname, '../..'),
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const times = loggedTimes(stdout)
  if (status !== 0 || times.length === 0) {
    console.error(`${name}: ${file} ${status === 0 ? 'logged no time' : 'failed'}\n${stdout}`)
    process.exitCode = 1
  }
  for (const { what, ms } of times) {
    const limitMs = otherLimitsMs?.[what] ?? defaultLimitMs
    const isMet = ms < limitMs
    console.log(`${name}: ${what}: ${ms} ms, ${isMet ? 'within' : 'over'} the limit of ${limitMs} ms`)
    results.push({ case: name, what, ms, limitMs })
    if (!isMet) process.exitCode = 1
  }
}
if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(results, null, 2)}\n`)
