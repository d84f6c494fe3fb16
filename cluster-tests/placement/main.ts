/** The command line of the `placement` drill. */
import { randomInt } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { unavailableReason } from '../release/checkout.ts'
import { bundlePrograms } from '../runner/bundled-programs.ts'
import { cacheFolder } from '../runner/paths.ts'
import { machine, versions } from '../drills/report.ts'
import { describeDraw, drawOf } from './draw.ts'
import { hasPassed, placementDrill, removeLabs, summaryOf, type PlacementOptions } from './drill.ts'

const usage = `Usage: npm run drill -- placement [options]
  --seed N           selects the draws (default: random)
  --draws N          how many (default 60)
  --only A,B         the draws with these numbers alone
  --list             prints the draws without running them
  --parallel N       labs that run at the same time (default 1)
  --baseline COMMIT  the nodes run this commit instead of the working tree
  --json FILE        the whole report
  --name LAB         the labs are LAB-1 and so on (default placement)
`

const print = (line: string): void => void process.stdout.write(`${line}\n`)

/** Returns the exit code: 0 if every draw passed, 1 if not, 2 for wrong usage. */
async function main(args: readonly string[]): Promise<number> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      seed: { type: 'string', default: String(randomInt(2 ** 31)) },
      draws: { type: 'string', default: '60' },
      only: { type: 'string' },
      list: { type: 'boolean', default: false },
      parallel: { type: 'string', default: '1' },
      baseline: { type: 'string' },
      json: { type: 'string' },
      name: { type: 'string', default: 'placement' },
      help: { type: 'boolean', default: false },
    },
  })
  const { baseline, json, name } = values
  const [seed, count, parallel] = [Number(values.seed), Number(values.draws), Number(values.parallel)]
  const only = values.only?.split(',').map(Number)
  const isCount = (number: number): boolean => Number.isInteger(number) && number > 0
  if (values.help || !Number.isInteger(seed) || ![count, parallel, ...(only ?? [])].every(isCount)) {
    process.stderr.write(usage)
    return values.help ? 0 : 2
  }
  const unavailable = baseline === undefined ? undefined : unavailableReason(baseline)
  if (unavailable !== undefined) throw new Error(unavailable)
  const draws = (only ?? Array.from({ length: count }, (_, at) => at + 1)).map((number) => drawOf(seed, number))
  print(`seed ${seed}`)
  if (values.list) {
    for (const draw of draws) print(`${draw.number}: ${describeDraw(draw)}`)
    return 0
  }
  // Every draw boots the nodes.
  process.env['NODE_COMPILE_CACHE'] ??= join(cacheFolder, 'placement-compiled')
  if (baseline === undefined) Object.assign(process.env, await bundlePrograms())
  const options: PlacementOptions = { draws, name, parallel, baseline, log: print }
  const interrupted = (): void => void removeLabs(options).finally(() => process.exit(130))
  process.once('SIGINT', interrupted).once('SIGTERM', interrupted)
  const results = await placementDrill(options)
  const pass = results.every(hasPassed)
  print(`\n${summaryOf(results)}`)
  const report = { kind: 'haechi-placement', at: new Date().toISOString(), seed, baseline, pass, draws: results }
  if (json !== undefined)
    writeFileSync(json, `${JSON.stringify({ ...report, machine: machine(), versions: versions() }, null, 2)}\n`)
  return pass ? 0 : 1
}

process.exitCode = await main(process.argv.slice(2))
