/** Describes the machine's load for a failure's report, so that a stalled machine can be told from a product fault. */
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { stolenMs } from '../../testing/cpu-clock.ts'

const sampleEveryMs: number = 1000
const minuteMs: number = 60_000

/** The time that the machine has lost since it booted, in milliseconds, by cause. */
export interface LoadSample {
  readonly atMs: number
  readonly hypervisor: number
  readonly disk: number
  readonly memory: number
}

/** The time in which every task that had work waited for this resource. 0 if the kernel does not count it. */
function stalledMs(resource: 'io' | 'memory'): number {
  try {
    return Number(/^full .* total=(\d+)$/m.exec(readFileSync(`/proc/pressure/${resource}`, 'latin1'))?.[1] ?? 0) / 1000
  } catch {
    return 0
  }
}

function sampleLoad(): LoadSample {
  return { atMs: performance.now(), hypervisor: stolenMs(), disk: stalledMs('io'), memory: stalledMs('memory') }
}

/** `samples` are in the order of time, and `sampleEveryMs` apart unless the runner was paused. */
export function describeLoad(samples: readonly LoadSample[]): string {
  const [first, last] = [samples[0]!, samples.at(-1)!]
  const lost = (['hypervisor', 'disk', 'memory'] as const).map(
    (cause) => `${cause} ${Math.round((100 * (last[cause] - first[cause])) / (last.atMs - first.atMs))} %`,
  )
  const pauseMs = samples
    .slice(1)
    .reduce((longest, { atMs }, before) => Math.max(longest, atMs - samples[before]!.atMs - sampleEveryMs), 0)
  return `time lost to ${lost.join(', ')}; longest pause ${(pauseMs / 1000).toFixed(1)} s`
}

/** An old process among them was left behind by an earlier test. */
function busiestProcesses(): string {
  const { stdout } = spawnSync('ps', ['-eo', 'pcpu=,etimes=,comm=', '--sort=-pcpu'], { encoding: 'utf8' })
  return (stdout ?? '')
    .matchAll(/^ *(\d+)\S* +(\d+) (?!ps$)(.+)$/gm)
    .take(3)
    .map(([, share, seconds, name]) => `${name} (${share} % for ${seconds} s)`)
    .toArray()
    .join(', ')
}

export class MachineLoad {
  #samples: LoadSample[] = [sampleLoad()]

  constructor() {
    setInterval(() => this.#samples.push(sampleLoad()), sampleEveryMs).unref()
  }

  restart(): void {
    this.#samples = [sampleLoad()]
  }

  inLastMinute(): string {
    const now = sampleLoad()
    // From the sample before that minute, so that a pause which reaches into it counts.
    const from = this.#samples.findLastIndex(({ atMs }) => atMs <= now.atMs - minuteMs)
    return `${describeLoad([...this.#samples.slice(Math.max(0, from)), now])}; busiest: ${busiestProcesses()}`
  }

  sinceStart(): string {
    return describeLoad([...this.#samples, sampleLoad()])
  }
}
