/** `npm run bench -- distant`: speed on a long path, beside HAProxy and nginx. See docs/testing/benchmarks.md. */
import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { canStartLink } from '../lab/internet/link.ts'
import { must } from '../lab/network.ts'
import { behindDownload } from './distant/behind-download.ts'
import { idleStreams } from './distant/idle-streams.ts'
import { slowReaders } from './distant/slow-readers.ts'
import { Bench, type Figure } from './distant/testbed.ts'
import { download, firstByte, upload } from './distant/transfers.ts'
import { verdict } from './proxy/figures.ts'

const cases: Record<string, (bench: Bench) => Promise<Figure[]>> = {
  'first-byte': firstByte,
  download,
  upload,
  'idle-streams': idleStreams,
  'behind-download': behindDownload,
  'slow-readers': slowReaders,
}

const { values: options } = parseArgs({
  options: {
    case: { type: 'string', default: Object.keys(cases).join(',') },
    haproxy: { type: 'string', default: 'haproxy' },
    nginx: { type: 'string', default: 'nginx' },
    baseline: { type: 'string' },
    only: { type: 'string' },
    json: { type: 'string' },
    // Set by the benchmark itself, once it runs in a network namespace of its own.
    isolated: { type: 'boolean' },
  },
})

function print({ title, unit, values, goal }: Figure): void {
  const figures = Object.entries(values).map(([name, value]) => `${name} ${Number(value.toPrecision(3))}`)
  console.log(`${title} (${unit}): ${figures.join(', ')}${goal ? `; goal ${goal.text}: ${verdict(goal.isMet)}` : ''}`)
}

async function runCase(name: string): Promise<Figure[]> {
  const bench = new Bench(options)
  const interrupt = (): void => void bench.close().finally(() => process.exit(130))
  process.on('SIGINT', interrupt).on('SIGTERM', interrupt)
  try {
    return await cases[name]!(bench)
  } finally {
    await bench.close()
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt)
  }
}

const names = options.case.split(',')
if (!names.every((name) => Object.hasOwn(cases, name))) {
  console.error(`--case takes ${Object.keys(cases).join(', ')}`)
  process.exitCode = 2
} else if (!canStartLink) {
  console.error('This benchmark needs root, /dev/net/tun and a C compiler.')
  process.exitCode = 2
} else if (options.isolated !== true) {
  const argv = [process.execPath, ...process.execArgv, ...process.argv.slice(1), '--isolated']
  process.exitCode = spawnSync('unshare', ['--net', ...argv], { stdio: 'inherit' }).status ?? 1
} else {
  await must('loopback', ['ip', 'link', 'set', 'lo', 'up'])
  const results: Record<string, Figure[]> = {}
  for (const name of names) for (const figure of (results[name] = await runCase(name))) print(figure)
  if (options.json !== undefined) writeFileSync(options.json, `${JSON.stringify(results, undefined, 2)}\n`)
}
