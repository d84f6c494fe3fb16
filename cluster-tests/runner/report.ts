/** Counts results and prints progress and failures, ending with the line `N passed, N failed`. */
import { MachineLoad } from './machine-load.ts'

/** Lines of each failure that the summary repeats, because a log of a long run often keeps only its end. */
const linesOfFailure: number = 30
const slowestCount: number = 10
const progressEveryMs: number = 15_000

export interface ReportOptions {
  /** A skipped test counts as a failure. */
  readonly skipsFail: boolean
  /** Prints every result, the logs of the tests and their output. */
  readonly isVerbose: boolean
}

export class Report {
  #passed: number = 0
  #skipped: number = 0
  #expectedCount: number = 0
  #progressMs: number = performance.now()
  readonly #failures: { readonly name: string; readonly lines: readonly string[] }[] = []
  readonly #times: { readonly text: string; readonly ms: number }[] = []
  readonly #load: MachineLoad = new MachineLoad()
  readonly #options: ReportOptions

  constructor(options: ReportOptions) {
    this.#options = options
  }

  get failures(): number {
    return this.#failures.length
  }

  get skips(): number {
    return this.#skipped
  }

  get skipsFail(): boolean {
    return this.#options.skipsFail
  }

  get results(): number {
    return this.#passed + this.#skipped + this.failures
  }

  /** Announces more files and commands, each of which will call `finished`. */
  expect(count: number): void {
    // The builds before the first test block the runner, which is no pause of the machine.
    if (this.#expectedCount === 0) this.#load.restart()
    this.#expectedCount += count
  }

  pass(name: string, logs: readonly string[] = []): void {
    this.#passed++
    if (!this.#options.isVerbose) return
    console.log(`ok       ${name}`)
    for (const line of logs.flatMap((log) => log.split('\n'))) console.log(`           # ${line}`)
  }

  skip(name: string): void {
    if (this.#options.skipsFail) return this.fail(`skipped: ${name}`)
    this.#skipped++
    console.log(`skipped  ${name}`)
  }

  fail(name: string, output: string = ''): void {
    const lines = output.split('\n').filter((line) => line.trim() !== '')
    const half = linesOfFailure / 2
    const shortened = lines.length > linesOfFailure ? [...lines.slice(0, half), '…', ...lines.slice(-half)] : lines
    const load = `machine, in the last minute: ${this.#load.inLastMinute()}`
    this.#failures.push({ name, lines: [...shortened, load] })
    console.log([`not ok   ${name}`, ...[...lines, load].map((line) => `           ${line}`)].join('\n'))
  }

  /** What a test writes to its standard output or standard error. */
  output(data: Buffer): void {
    if (this.#options.isVerbose) process.stderr.write(data)
  }

  /** A file or a command has ended after `ms` milliseconds. */
  finished(name: string, ms: number, cpuMs?: number): void {
    const text = `${seconds(ms).padStart(6)} s  ${name}${cpuMs === undefined ? '' : ` (CPU ${seconds(cpuMs)} s)`}`
    this.#times.push({ text, ms })
    if (this.#options.isVerbose) return console.log(`time   ${text}`)
    if (performance.now() - this.#progressMs < progressEveryMs) return
    this.#progressMs = performance.now()
    const done = `${this.#times.length} of ${this.#expectedCount} files and checks`
    console.log(`${`${Math.round(performance.now() / 1000)} s`.padEnd(8)} ${done}: ${this.#totals()}`)
  }

  printSummary(): void {
    if (this.#times.length > 1) {
      console.log('\nSlowest:')
      for (const { text } of this.#times.toSorted((a, b) => b.ms - a.ms).slice(0, slowestCount)) console.log(text)
    }
    if (this.failures > 0) console.log('\nFailed:')
    for (const { name, lines } of this.#failures)
      console.log([`  ${name}`, ...lines.map((line) => `    | ${line.trimEnd().slice(0, 300)}`)].join('\n'))
    if (this.failures > 0) console.log(`\nmachine, in the whole run: ${this.#load.sinceStart()}`)
    console.log(`\n${this.#totals()}`)
  }

  #totals(): string {
    return `${this.#passed} passed, ${this.failures} failed${this.#skipped > 0 ? `, ${this.#skipped} skipped` : ''}`
  }
}

const seconds = (ms: number): string => (ms / 1000).toFixed(1)
