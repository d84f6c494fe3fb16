/** `npm run drill -- distant`. Exit code 0: Haechi failed no request and cut no response; 1: it did; 2: wrong usage. */
import { randomInt } from 'node:crypto'
import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { machine, versions } from '../drills/report.ts'
import { whyNoInternetClients } from '../lab/internet/clients.ts'
import { isFlawless, scoreSummary, scoreTable } from '../lab/internet/score.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { Teardowns } from '../lab/program.ts'
import { bundlePrograms } from '../runner/bundled-programs.ts'
import { drillCluster, drillKeepalived, type DrillResult } from './drill.ts'

const usage = `Usage: npm run drill -- distant [options]
  --hand-overs N  default 20
  --every S       mean seconds between hand-overs (default 7)
  --no-upgrade    leave out the rolling upgrade
  --loss P        percent of packets lost in each direction (default 1)
  --only NAME     haechi or keepalived (default: both)
  --haproxy PATH  the HAProxy beside keepalived; it gets HTTP/3 clients if it was built with QUIC
  --seed S        replays think times and phases
  --json FILE     the whole report
  --logs DIR      keep the logs of the nodes there
`
const { values } = parseArgs({
  allowNegative: true,
  options: {
    'hand-overs': { type: 'string', default: '20' },
    every: { type: 'string', default: '7' },
    upgrade: { type: 'boolean', default: true },
    loss: { type: 'string', default: '1' },
    only: { type: 'string' },
    haproxy: { type: 'string', default: 'haproxy' },
    seed: { type: 'string', default: String(randomInt(2 ** 31)) },
    json: { type: 'string' },
    logs: { type: 'string' },
    help: { type: 'boolean', default: false },
  },
})
const numbers = {
  handOvers: Number(values['hand-overs']),
  everyMs: 1000 * Number(values.every),
  loss: Number(values.loss) / 100,
  seed: Number(values.seed),
}
const options = { ...numbers, upgrades: values.upgrade }
const owner = new Teardowns()
const systems = Object.entries({
  async haechi(lab: Lab) {
    const [build, rebuild] = [await bundlePrograms(), options.upgrades ? await bundlePrograms() : {}]
    Object.assign(process.env, build)
    return await drillCluster(owner, lab, options, rebuild)
  },
  keepalived: (lab: Lab) => drillKeepalived(owner, lab, options, values.haproxy),
}).filter(([name]) => name === (values.only ?? name))

if (values.help || systems.length === 0 || !Object.values(numbers).every((number) => number >= 0)) {
  process.stderr.write(usage)
  process.exit(values.help ? 0 : 2)
}
if (whyNoInternetClients() !== '') throw new Error(`the drill ${whyNoInternetClients()}`)
for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => void owner.end().finally(() => process.exit(130)))

const log = (line: string): void => console.error(`${new Date().toISOString().slice(11, 23)} ${line}`)
const maxPrinted = 40
const results: Record<string, DrillResult> = {}
log(`seed ${options.seed}`)
for (const [name, drill] of systems) {
  const lab = await createLab({ name: `distant-${process.pid}`, log })
  owner.teardown(() => lab.destroy())
  try {
    const { scores, failures } = (results[name] = await drill(lab))
    console.log(
      [name, scoreTable(scores), ...(name === 'haechi' ? [...new Set(failures)].slice(0, maxPrinted) : []), ''].join(
        '\n',
      ),
    )
    if (values.logs !== undefined) cpSync(join(lab.directory, 'logs'), values.logs, { recursive: true })
  } finally {
    await owner.end()
  }
}
for (const [name, { scores }] of Object.entries(results)) console.log(`${name}: ${scoreSummary(scores)}`)
const own = results['haechi']
const pass = own === undefined || isFlawless(own.scores)
if (own !== undefined) console.log(`wanted 0 failed and 0 cut for haechi: ${pass ? 'met' : 'MISSED'}`)
if (values.json !== undefined) {
  const report = { kind: 'haechi-distant', machine: machine(), versions: versions(), options, pass, results }
  writeFileSync(values.json, `${JSON.stringify(report, null, 2)}\n`)
}
process.exitCode = pass ? 0 : 1
