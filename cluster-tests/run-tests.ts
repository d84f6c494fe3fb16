/**
 * `npm test`, `npm run test:all`, `npm run test:system`, `npm run test:long` and `npm run check`.
 *
 *     --tier fast,system,long   the tiers to run (default: fast)
 *     --gate                    what CI runs: the fast tier and a selection of the system tier
 *     --all                     the gate and every shard that has not passed on this tree yet
 *     --shard NAME,NAME         these shards or parts of the gate, whether or not they have passed
 *     --list                    lists the shards, and which of them have passed on this tree
 *     --checks-only             types, lint and dead code only
 *     --fail-on-skip            a skipped test counts as failed
 *     --verbose                 lists every test, with its logs and output
 *     FILE…                     these test files only, of any tier, from source and each in a process of its own
 *     --as-tier                 runs the files as their tier does: in one process, with the bundled programs
 *     --match PATTERN           only the tests of those files whose titles match
 *
 * With any other option, ava's own command runs the files.
 */
import { randomInt } from 'node:crypto'
import { existsSync, globSync, statSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { buildClient } from '../testing/client-types.ts'
import { runAvaCommand } from './runner/ava-command.ts'
import { bundlePrograms } from './runner/bundled-programs.ts'
import { checks } from './runner/commands.ts'
import { buildConsole, usesConsole } from './runner/console-build.ts'
import { batchAsInTier } from './runner/fast-tier.ts'
import { handleInterruptions, interruption } from './runner/interruption.ts'
import { PassedShards } from './runner/passed-shards.ts'
import { cacheFolder, root } from './runner/paths.ts'
import { Report } from './runner/report.ts'
import { scheduleNamed } from './runner/schedule.ts'
import { filesByShard, gate, shards, stepOfShard, type Shard } from './runner/shards.ts'
import { inOrder, runStep, sizeOf, type Step } from './runner/steps.ts'
import { tiers, type Tier } from './runner/test-files.ts'
import { stepOfTier } from './runner/tiers.ts'

// The programs that `.ci/install` has installed. Variables that are already set take precedence.
if (existsSync(join(root, '.ci/env'))) process.loadEnvFile(join(root, '.ci/env'))

const args = process.argv.slice(2)

/** Removes an option from `args`, with its value if it has one. Returns that value, or the flag itself. */
function take(flag: string, hasValue = false): string | undefined {
  const at = args.indexOf(flag)
  return at < 0 ? undefined : args.splice(at, hasValue ? 2 : 1).at(-1)
}

function refuse(text: string): never {
  console.error(text)
  return process.exit(2)
}

function parseTier(name: string): Tier {
  return tiers.find((one) => one === name) ?? refuse(`--tier: expected ${tiers.join(', ')}; found "${name}"`)
}

const allShards: readonly Shard[] = [...gate, ...shards]

function parseShard(name: string): Shard {
  const names = allShards.map((one) => one.name).join(', ')
  return allShards.find((one) => one.name === name) ?? refuse(`--shard: expected ${names}; found "${name}"`)
}

/** The test files that a path, a folder or a glob pattern names, from the project's root. */
function filesOf(pattern: string): string[] {
  const isFolder = statSync(pattern, { throwIfNoEntry: false })?.isDirectory() === true
  const found = globSync(isFolder ? join(pattern, '**/*.test.ts') : pattern).filter((file) => file.endsWith('.test.ts'))
  return found.length > 0
    ? found.sort().map((file) => relative(root, resolve(file)))
    : refuse(`${pattern}: no test file`)
}

const chosenTiers = (take('--tier', true) ?? 'fast').split(',').map(parseTier)
const runsAll = take('--all') !== undefined
const runsGate = take('--gate') !== undefined
const namedShards = take('--shard', true)?.split(',').map(parseShard)
const listsShards = take('--list') !== undefined
const checksOnly = take('--checks-only') !== undefined
const skipsFail = take('--fail-on-skip') !== undefined
const isVerbose = take('--verbose') !== undefined
const asTier = take('--as-tier') !== undefined
const match: string[] = []
for (let pattern; (pattern = take('--match', true)) !== undefined;) match.push(pattern)
const givenSeed = process.env['HAECHI_SEED']
process.env['HAECHI_SEED'] ??= '1'

const needsAva = args.some((arg) => /^[-!]|:\d[\d,-]*$/.test(arg)) || (args.length === 0 && match.length > 0)

const report = new Report({ skipsFail, isVerbose: isVerbose || needsAva || (args.length > 0 && !asTier) })

const freshSeed = (): number => randomInt(2, 2 ** 31)

/** `onPassed` is called if the step has neither a failed nor a skipped test. */
async function run(steps: readonly (readonly [step: Step, seed: number, onPassed?: () => void])[]): Promise<void> {
  handleInterruptions(report)
  for (const [step] of steps) report.expect(sizeOf(step))
  for (const [step, seed, onPassed] of steps) {
    process.env['HAECHI_SEED'] = givenSeed ?? String(seed)
    if (step !== checks) console.log(`HAECHI_SEED=${process.env['HAECHI_SEED']}`)
    const before = report.failures + report.skips
    await runStep(step, report)
    if (interruption.aborted) return
    if (report.failures + report.skips === before) onPassed?.()
  }
}

async function runShards(): Promise<void> {
  const passed = new PassedShards(root, join(cacheFolder, 'passed-shards'))
  const files = filesByShard()
  const chosen = namedShards ?? (runsGate ? gate : allShards.filter(({ name }) => !passed.has(name)))
  if (listsShards || chosen.length === 0) {
    for (const shard of allShards) {
      const count = String(files.get(shard)?.length ?? 0).padStart(4)
      console.log(`${shard.name.padEnd(20)}${count} files  ${passed.has(shard.name) ? 'passed' : 'to run'}`)
    }
    process.exit(0)
  }
  console.log(`shards   ${chosen.map(({ name }) => name).join(', ')}`)
  for (const { name } of chosen) passed.delete(name)
  const env = await bundlePrograms()
  await run(
    chosen.map((shard) => [
      stepOfShard(shard, files.get(shard) ?? [], env),
      shard.usesFreshSeed === true ? freshSeed() : 1,
      () => passed.add(shard.name),
    ]),
  )
}

const usesShards = runsAll || runsGate || listsShards || namedShards !== undefined
if (usesShards && args.length + match.length > 0) refuse(`${args[0] ?? '--match'}: cannot be combined with shards`)

// The checks need these types. A test that reads them asks for them itself, so that other single files start at once.
if (checksOnly || args.length === 0) buildClient()
// The arguments of ava's command are not parsed here, so they may name any file.
if (!checksOnly && !listsShards && (args.length === 0 || needsAva || args.flatMap(filesOf).some(usesConsole)))
  buildConsole()
if (checksOnly) await run([[checks, 1]])
else if (usesShards) await runShards()
else if (needsAva) await runAvaCommand([...args, ...match.map((pattern) => `--match=${pattern}`)], report)
else if (args.length > 0) {
  const files = args.flatMap(filesOf)
  const step = asTier ? { ...batchAsInTier(files, await bundlePrograms()), match } : scheduleNamed(files, match)
  await run([[{ ...inOrder(step), name: 'total' }, 1]])
} else {
  const env = await bundlePrograms()
  await run(chosenTiers.map((tier) => [stepOfTier(tier, env), tier === 'long' ? freshSeed() : 1]))
}

if (report.results === 0) report.fail('no test ran')
report.printSummary()
process.exitCode = report.failures === 0 ? 0 : 1
