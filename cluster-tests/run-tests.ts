/**
 * `npm test`, `npm run test:system`, `npm run test:long` and `npm run check`.
 *
 *     --tier fast,system,long   the tiers to run (default: fast)
 *     --checks-only             types, lint and dead code only
 *     --fail-on-skip            a skipped test counts as failed
 *     FILE…                     these test files only, of any tier; further arguments go to ava, such as --match
 */
import { randomInt } from 'node:crypto'
import { Report } from './runner/report.ts'
import { runSteps, type Step } from './runner/steps.ts'
import { checks, stepsOf, tiers, type Tier } from './runner/tiers.ts'

const args = process.argv.slice(2)

/** Removes an option from `args`, with its value if it has one. Returns that value, or the flag itself. */
function take(flag: string, hasValue = false): string | undefined {
  const at = args.indexOf(flag)
  return at < 0 ? undefined : args.splice(at, hasValue ? 2 : 1).at(-1)
}

function parseTier(name: string): Tier {
  const tier = tiers.find((one) => one === name)
  if (tier !== undefined) return tier
  console.error(`--tier: expected ${tiers.join(', ')}; found "${name}"`)
  return process.exit(2)
}

const chosenTiers = (take('--tier', true) ?? 'fast').split(',').map(parseTier)
const checksOnly = take('--checks-only') !== undefined
const report = new Report(take('--fail-on-skip') !== undefined)
const givenSeed = process.env['HAECHI_SEED']

const secondsSince = (beganMs: number): string => `${Math.round((performance.now() - beganMs) / 1000)} s`

async function run(name: string, steps: readonly Step[], seed = 1): Promise<void> {
  process.env['HAECHI_SEED'] = givenSeed ?? String(seed)
  const beganMs = performance.now()
  await runSteps(steps, report, (step, stepBeganMs) => {
    if (steps !== checks) console.log(`time     ${step}: ${secondsSince(stepBeganMs)}`)
  })
  console.log(
    `time     ${name}: ${secondsSince(beganMs)}${steps === checks ? '' : `, HAECHI_SEED=${process.env['HAECHI_SEED']}`}`,
  )
}

if (checksOnly) await run('checks', checks)
else if (args.length > 0) await run('total', [{ name: 'test files', files: args, concurrency: 2 }])
else
  for (const tier of chosenTiers) await run(`${tier} tier`, stepsOf(tier), tier === 'long' ? randomInt(2, 2 ** 31) : 1)

report.printSummary()
process.exitCode = report.failures === 0 ? 0 : 1
