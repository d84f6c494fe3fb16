/**
 * `npm run image -- test | test-long`: virtual machines of the image, without hardware virtualisation. Needs root, QEMU
 * and genisoimage.
 */
import { existsSync, globSync, statSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { outputFolder } from '../../../appliance-image/build/places.ts'
import { ownDirectory, runAlone } from '../alone.ts'
import { bundle, type BundleName } from '../bundles.ts'
import type { Case } from '../case.ts'
import { bondsAndVlans } from './bonds-and-vlans.ts'
import { byHand } from './by-hand.ts'
import { damagedData, fullData } from './data-partition.ts'
import { datacenter, oversizedCache } from './datacenter.ts'
import { failover } from './failover.ts'
import { fromRelease } from './from-release.ts'
import { hangs } from './hangs.ts'
import { installer } from './installer.ts'
import { ioUring } from './io-uring.ts'
import { menu } from './menu.ts'
import { openPortsCase } from './open-ports.ts'
import { powerCuts } from './power-cuts.ts'
import { replacement } from './replacement.ts'
import { rollback } from './rollback.ts'
import { tls } from './tls.ts'
import { brokenUpdate, fallback, refusedUpdates, update } from './update.ts'
import { ImageLab } from '../lab.ts'

const shortCases: readonly Case[] = [failover]
const longCases: readonly Case[] = [
  update,
  fromRelease,
  rollback,
  datacenter,
  oversizedCache,
  brokenUpdate,
  fallback,
  refusedUpdates,
  menu,
  byHand,
  bondsAndVlans,
  replacement,
  openPortsCase,
  tls,
  ioUring,
  fullData,
  damagedData,
  hangs,
  installer,
  powerCuts,
]

const usage = `Usage: npm run image -- test [options]        ${failover.about}
       npm run image -- test-long [options]   every other case, one after the other (hours)
Options: --image FILE   the image (qcow2); the newest one that was built
         --case NAME    only this case
         --seed N       what is random follows from it
         --runs N       how often a case cuts the power, where it does
         --list         the cases there are
`

const log = (line: string): void => void process.stderr.write(`${line}\n`)

/** The newest image that was built; undefined when there is none. */
function newestImage(): string | undefined {
  return globSync(join(outputFolder, '*.qcow2')).toSorted((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs)[0]
}

/** Builds the bundles that a case needs, unless they exist. */
async function bundlesOf(one: Case, image: string): Promise<Partial<Record<BundleName, string>>> {
  const found: Partial<Record<BundleName, string>> = {}
  for (const name of one.needs ?? []) found[name] = await bundle(name, image)
  return found
}

/** Inside the network of its own. Whatever the case leaves running ends with this process. */
async function runCase(
  one: Case,
  options: {
    readonly image: string
    readonly directory: string
    readonly seed: number
    readonly runs: number | undefined
  },
): Promise<number> {
  const { image, directory, seed } = options
  const lab = await ImageLab.make({ image, directory, isRealTime: one.isRealTime ?? false, log })
  try {
    log(`${one.name}: ${one.about}`)
    const result = await one.run({
      ...options,
      lab,
      bundles: await bundlesOf(one, image),
      log: (line) => log(`  ${line}`),
    })
    writeSync(1, `ok       ${one.name}: ${result}\n`)
    return 0
  } catch (error) {
    const logs = lab.keepLogs(join(tmpdir(), 'haechi-image-tests', one.name))
    const lines = [
      `not ok   ${one.name}: ${error instanceof Error ? error.message : String(error)}`,
      ...logs.map((file) => `         ${file}`),
      `         again: npm run image -- test-long --case ${one.name} --seed ${seed}`,
    ]
    writeSync(1, `${lines.join('\n')}\n`)
    return 1
  }
}

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      image: { type: 'string' },
      case: { type: 'string' },
      seed: { type: 'string' },
      runs: { type: 'string' },
      list: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  const [command] = positionals
  const all = [...shortCases, ...longCases]
  if (values.list) {
    for (const one of all) process.stdout.write(`${one.name.padEnd(16)} ${one.about}\n`)
    return 0
  }
  if (values.help || positionals.length !== 1 || (command !== 'test' && command !== 'test-long')) {
    process.stderr.write(usage)
    return values.help ? 0 : 2
  }
  const chosen =
    values.case === undefined
      ? command === 'test'
        ? shortCases
        : longCases
      : all.filter(({ name }) => name === values.case)
  if (chosen.length === 0)
    throw new Error(`no case ${values.case}; there are ${all.map(({ name }) => name).join(', ')}`)
  const named = values.image ?? newestImage()
  if (named === undefined) throw new Error('there is no image yet; make one with npm run image -- build')
  const image = resolve(named)
  if (!existsSync(image)) throw new Error(`there is no image ${image}`)
  if (process.getuid?.() !== 0) throw new Error('needs root: the machines get a network of their own')
  const seed = values.seed === undefined ? Math.floor(Math.random() * 1e9) : Number(values.seed)
  const runs = values.runs === undefined ? undefined : Number(values.runs)
  const directory = ownDirectory()
  if (directory !== undefined) process.exit(await runCase(chosen[0]!, { image, directory, seed, runs }))

  let good = true
  for (const one of chosen) {
    await bundlesOf(one, image)
    const more = runs === undefined ? [] : ['--runs', String(runs)]
    const code = await runAlone([
      process.execPath,
      fileURLToPath(import.meta.url),
      command,
      '--case',
      one.name,
      '--image',
      image,
      '--seed',
      String(seed),
      ...more,
    ])
    // Ctrl-C stops all remaining cases.
    if (code >= 128) return code
    good = good && code === 0
  }
  return good ? 0 : 1
}

try {
  process.exitCode = await main()
} catch (error) {
  log(error instanceof Error ? error.message : String(error))
  process.exitCode = 1
}
