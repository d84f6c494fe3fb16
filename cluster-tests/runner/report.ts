/** Counts results and prints them, ending with the line `N passed, N failed`. */

/** Lines of each failure that the summary repeats, because a log of a long run often keeps only its end. */
export const linesOfFailure = 15

interface Failure {
  readonly name: string
  readonly lines: string[]
}

export class Report {
  #passed = 0
  #skipped = 0
  readonly #failures: Failure[] = []
  readonly #skipsFail: boolean

  /** @param skipsFail a skipped test counts as a failure */
  constructor(skipsFail: boolean) {
    this.#skipsFail = skipsFail
  }

  get failures(): number {
    return this.#failures.length
  }

  pass(name: string): void {
    this.#passed++
    console.log(`ok       ${name}`)
  }

  skip(name: string): void {
    if (this.#skipsFail) return void this.fail(`skipped: ${name}`)
    this.#skipped++
    console.log(`skipped  ${name}`)
  }

  /** Returns the lines that the summary will show, so that the caller can add output that arrives later. */
  fail(name: string, output = ''): string[] {
    const lines = output
      .split('\n')
      .filter((line) => line.trim() !== '')
      .slice(-linesOfFailure)
    this.#failures.push({ name, lines })
    console.log(`not ok   ${name}${output === '' ? '' : `\n${output}`}`)
    return lines
  }

  printSummary(): void {
    if (this.failures > 0) console.log('\nFailed:')
    for (const { name, lines } of this.#failures) {
      console.log([`  ${name}`, ...lines.map((line) => `    | ${line.trimEnd().slice(0, 300)}`)].join('\n'))
    }
    console.log(
      `\n${this.#passed} passed, ${this.failures} failed${this.#skipped > 0 ? `, ${this.#skipped} skipped` : ''}`,
    )
  }
}
