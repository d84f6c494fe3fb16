/**
 * `npm run sim -- --seeds A..B` runs whole simulated clusters, one for each seed, on all cores; `--seed N --trace`
 * shows one as a transcript; `--minutes M` runs fresh seeds for that long. Ends with 1 and the first failing seed when
 * an invariant breaks.
 */
import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import { runDisaster } from './disasters/seed.ts'
import { runSeed } from './seed.ts'

/** A seed runs once in each world. Only in `disasters` do disks go back in time, or several fail. */
const worlds = { faults: runSeed, disasters: runDisaster }
type WorldName = keyof typeof worlds

interface Totals extends Record<string, number> {
  seeds: number
  simulatedMs: number
  events: number
}

type FromWorker =
  | { readonly type: 'progress'; readonly totals: Totals }
  | { readonly type: 'failed'; readonly seed: number; readonly world: WorldName; readonly error: string }

interface Share {
  readonly names: readonly WorldName[]
  readonly from: number
  readonly to: number
  readonly step: number
  /** Stop at this instant of `Date.now()`. */
  readonly untilMs: number
}

const usage = `usage: npm run sim -- --seeds A..B | --seed N [--trace] | --minutes M | --mutants [NAME|PATH]   [--world faults|disasters] [--jobs N] [--json]`

const empty = (): Totals => ({ seeds: 0, simulatedMs: 0, events: 0 })

function add(totals: Totals, more: Totals): void {
  for (const [key, count] of Object.entries(more)) totals[key] = (totals[key] ?? 0) + count
}

/** Runs its share of the seeds and reports now and then. */
function work({ names, from, to, step, untilMs }: Share, report: (message: FromWorker) => void): void {
  let totals = empty()
  let reported = performance.now()
  for (let seed = from; seed <= to && Date.now() < untilMs; seed += step) {
    totals.seeds += 1
    for (const world of names) {
      try {
        const { counts, simulatedMs, events } = worlds[world](seed, false)
        add(totals, { ...counts, seeds: 0, simulatedMs, events })
      } catch (error) {
        report({ type: 'failed', seed, world, error: String((error as Error).stack ?? error) })
        return
      }
    }
    if (performance.now() - reported < 1000) continue
    report({ type: 'progress', totals })
    totals = empty()
    reported = performance.now()
  }
  report({ type: 'progress', totals })
}

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({
    options: {
      seeds: { type: 'string' },
      seed: { type: 'string' },
      world: { type: 'string' },
      trace: { type: 'boolean' },
      minutes: { type: 'string' },
      jobs: { type: 'string' },
      json: { type: 'boolean' },
      mutants: { type: 'boolean' },
    },
    allowPositionals: true,
  })
  if (values.mutants === true) return mutants(positionals[0] ?? '', Number(values.jobs ?? availableParallelism()))
  const names = (Object.keys(worlds) as WorldName[]).filter((name) => name === (values.world ?? name))
  if (names.length === 0) {
    console.error(usage)
    return 2
  }
  if (values.seed !== undefined)
    return Math.max(...names.map((name) => one(Number(values.seed), name, values.trace === true)))
  let from: number
  let to: number
  let untilMs = Infinity
  if (values.minutes !== undefined) {
    from = 1_000_000_000 + (Date.now() % 1_000_000_000)
    to = Number.MAX_SAFE_INTEGER
    untilMs = Date.now() + Number(values.minutes) * 60_000
  } else {
    const range = /^(\d+)\.\.(\d+)$/.exec(values.seeds ?? '')
    if (range === null) {
      console.error(usage)
      return 2
    }
    from = Number(range[1])
    to = Number(range[2])
  }
  const jobs = Math.max(1, Number(values.jobs ?? availableParallelism()))
  const started = performance.now()
  const totals = empty()
  let lastShown = started
  const show = () => {
    const seconds = (performance.now() - started) / 1000
    return `${totals.seeds} seeds in ${seconds.toFixed(0)} s (${(totals.seeds / seconds).toFixed(1)}/s), ${(totals.simulatedMs / 3_600_000).toFixed(2)} simulated hours`
  }
  const failure = await new Promise<{ seed: number; world: WorldName; error: string } | undefined>((resolve) => {
    let running = jobs
    const workers = Array.from({ length: jobs }, (_, at) => {
      const share: Share = { names, from: from + at, to, step: jobs, untilMs }
      const worker = new Worker(new URL(import.meta.url), { workerData: share })
      worker.on('message', (message: FromWorker) => {
        if (message.type === 'failed') {
          resolve(message)
          for (const other of workers) void other.terminate()
          return
        }
        add(totals, message.totals)
        if (values.json !== true && performance.now() - lastShown > 10_000) {
          lastShown = performance.now()
          console.log(show())
        }
      })
      worker.on('error', (error: Error) => resolve({ seed: -1, world: names[0]!, error: String(error.stack) }))
      worker.on('exit', () => {
        running -= 1
        if (running === 0) resolve(undefined)
      })
      return worker
    })
  })
  if (failure !== undefined) {
    if (values.json === true)
      console.log(JSON.stringify({ failed: failure.seed, error: failure.error.split('\n')[0], seeds: totals.seeds }))
    else
      console.error(
        `${failure.error}\n\nseed ${failure.seed} failed. Replay: npm run sim -- --seed ${failure.seed} --world ${failure.world} --trace`,
      )
    return 1
  }
  const seconds = (performance.now() - started) / 1000
  if (values.json === true) console.log(JSON.stringify({ ...totals, from, to: from + totals.seeds - 1, seconds }))
  else {
    const { seeds, simulatedMs: _ms, ...counts } = totals
    console.log(`${show()}, all green; seeds from ${from}`)
    console.log(
      Object.entries(counts)
        .map(([name, count]) => `${name} ${count}`)
        .join(', '),
    )
    // A run in which nothing happens proves nothing.
    const idle = Object.entries(counts).filter(([, count]) => count === 0)
    if (seeds >= 1000 && idle.length > 0) {
      console.error(`nothing of this ever happened: ${idle.map(([name]) => name).join(', ')}`)
      return 1
    }
  }
  return 0
}

async function mutants(pattern: string, jobs: number): Promise<number> {
  const { faultsIn, isNative, readMutants, tryMutants } = await import('./mutants.ts')
  const faults = faultsIn(readMutants())
  if (faults.length > 0) {
    console.error(faults.join('\n'))
    return 2
  }
  const chosen = readMutants().filter(({ name, file }) =>
    pattern === '' ? !isNative(file) : name.includes(pattern) || file.startsWith(pattern),
  )
  const verdicts = await tryMutants(chosen, jobs, ({ name, isCaught, how }) => {
    console.log(`${isCaught ? 'caught    ' : 'NOT CAUGHT'}  ${name}${how === '' ? '' : `: ${how.slice(0, 200)}`}`)
  })
  const missed = verdicts.filter(({ isCaught }) => !isCaught).length
  console.log(`${verdicts.length - missed} of ${verdicts.length} mutants caught`)
  return missed === 0 ? 0 : 1
}

function one(seed: number, world: WorldName, trace: boolean): number {
  try {
    const { transcript, counts, simulatedMs } = worlds[world](seed, trace)
    if (trace) console.log(transcript())
    console.log(
      `seed ${seed} is green in ${world}: ${(simulatedMs / 1000).toFixed(1)} simulated seconds, ${JSON.stringify(counts)}`,
    )
    return 0
  } catch (error) {
    console.log(String((error as Error).stack ?? error))
    console.error(`seed ${seed} failed in ${world}`)
    return 1
  }
}

// Run outside a promise job, from which the simulation could not drain its own microtasks.
setImmediate(() => {
  if (!isMainThread) return work(workerData as Share, (message) => parentPort!.postMessage(message))
  main().then(
    (code) => {
      process.exitCode = code
    },
    (error: unknown) => {
      console.error(error)
      process.exitCode = 2
    },
  )
})
