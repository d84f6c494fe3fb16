/** The command line of the `recovery` drill. */
import { randomInt } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { machine, versions } from '../drills/report.ts'
import { bundlePrograms } from '../runner/bundled-programs.ts'
import { cacheFolder } from '../runner/paths.ts'
import { describeDraw, drawOf } from './draw.ts'
import { recoveryDrill } from './drill.ts'

const usage = `Usage: npm run drill -- recovery [options]
  --seed N           selects the draws (default: random)
  --runs N           the number of draws (default 30)
  --only A,B         runs only the draws with these numbers
  --list             prints the draws without running them
  --verbose          prints each fault and each piece of advice
  --baseline COMMIT  the members run this commit instead of the working tree
  --json FILE        the whole report
  --name LAB         the labs are LAB-three and LAB-pair (default recovery)
`

const print = (line: string): void => void process.stdout.write(`${line}\n`)

/** Returns the exit code: 0 if every draw passed, 1 if not, 2 for wrong usage. */
async function main(args: readonly string[]): Promise<number> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      seed: { type: 'string', default: String(randomInt(2 ** 31)) },
      runs: { type: 'string', default: '30' },
      only: { type: 'string' },
      list: { type: 'boolean', default: false },
      verbose: { type: 'boolean', default: false },
      baseline: { type: 'string' },
      json: { type: 'string' },
      name: { type: 'string', default: 'recovery' },
      help: { type: 'boolean', default: false },
    },
  })
  const { baseline, json, name, verbose } = values
  const [seed, runs] = [Number(values.seed), Number(values.runs)]
  const only = values.only?.split(',').map(Number)
  const isCount = (number: number): boolean => Number.isInteger(number) && number > 0
  if (values.help || !Number.isInteger(seed) || ![runs, ...(only ?? [])].every(isCount)) {
    process.stderr.write(usage)
    return values.help ? 0 : 2
  }
  const draws = (only ?? Array.from({ length: runs }, (_, at) => at + 1)).map((number) => drawOf(seed, number))
  print(`seed ${seed}`)
  if (values.list) {
    for (const draw of draws) print(`${draw.number}: ${describeDraw(draw)}`)
    return 0
  }
  // Every draw starts the members several times.
  process.env['NODE_COMPILE_CACHE'] ??= join(cacheFolder, 'recovery-compiled')
  if (baseline === undefined) Object.assign(process.env, await bundlePrograms())
  const results = await recoveryDrill({ draws, name, baseline, verbose, log: print })
  const passed = results.filter(({ violations }) => violations.length === 0)
  const unaided = passed.filter(({ steps }) => steps.length === 0).length
  const seconds = Math.round(process.uptime())
  print(`\n${passed.length} of ${results.length} draws passed in ${seconds} s, ${unaided} of them without a command`)
  const pass = passed.length === results.length
  const report = { kind: 'haechi-recovery', at: new Date().toISOString(), seed, baseline, pass, draws: results }
  if (json !== undefined)
    writeFileSync(json, `${JSON.stringify({ ...report, machine: machine(), versions: versions() }, null, 2)}\n`)
  return pass ? 0 : 1
}

process.exitCode = await main(process.argv.slice(2))
