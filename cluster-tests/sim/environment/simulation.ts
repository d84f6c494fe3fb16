/** What every simulated cluster has: virtual time, seeded randomness, a network, a transcript and its first failure. */
import type { PeerMessage } from '../../../consensus/core/types.ts'
import { randomFrom } from '../../../consensus/scenarios/events.ts'
import { Wires, type NetworkFaults } from './network.ts'
import { VirtualTime } from './time.ts'

/** Lines of the transcript that are kept. */
const transcriptLines = 600

export interface Outcome {
  readonly counts: Readonly<Record<string, number>>
  /** Simulated milliseconds, and events. */
  readonly simulatedMs: number
  readonly events: number
  readonly transcript: () => string
}

export class Simulation {
  readonly time = new VirtualTime()
  readonly random: () => number
  readonly wires: Wires
  /** Whether the transcript has every message. */
  readonly trace: boolean
  readonly #lines: string[] = []
  #failure: Error | undefined

  constructor(seed: number, network: NetworkFaults, trace: boolean) {
    this.random = randomFrom(seed)
    this.wires = new Wires(this.time, this.random, network)
    this.trace = trace
  }

  /** Runs for this many true milliseconds. */
  run(ms: number): void {
    const end = this.time.now + ms
    this.time.settle()
    while (this.time.step(end)) if (this.#failure !== undefined) throw this.#failure
    if (this.#failure !== undefined) throw this.#failure
  }

  /** Added to every limit of `until` while disks are slow, for the writes that the awaited step needs. */
  diskAllowanceMs: number = 0

  /** Runs until the condition holds; fails after `limitMs` and the allowance for slow disks. */
  until(condition: () => boolean, limitMs: number, what: string): void {
    const withinMs = limitMs + this.diskAllowanceMs
    const end = this.time.now + withinMs
    this.time.settle()
    while (!condition()) {
      if (!this.time.step(end)) this.fail(`not within ${withinMs} ms: ${what}`)
      if (this.#failure !== undefined) throw this.#failure
    }
  }

  /** Records exceptions that a promise would otherwise swallow. */
  guard(run: () => void): void {
    try {
      run()
    } catch (error) {
      this.#failure ??= error as Error
    }
  }

  /** Records a failure, including unhandled errors in the driver. */
  failed(error: Error): void {
    this.#failure ??= error
  }

  fail(message: string): never {
    const error = new Error(`${message}\n${this.transcript()}`)
    this.#failure ??= error
    throw this.#failure
  }

  note(who: string, text: string): void {
    this.#lines.push(`${this.time.now.toFixed(2).padStart(9)} ${who.padEnd(3)} ${text}`)
    if (!this.trace && this.#lines.length > transcriptLines * 2) this.#lines.splice(0, transcriptLines)
  }

  transcript(): string {
    return this.#lines.join('\n')
  }

  noteMessage(message: PeerMessage): void {
    if (this.trace) this.note(message.from, `→ ${message.to} ${describe(message)}`)
  }
}

function describe(message: PeerMessage): string {
  const { type, term, from: _from, to: _to, ...rest } = message
  const fields = Object.entries(rest)
    .filter(([key]) => key !== 'entries' && key !== 'meta')
    .map(([key, value]) => `${key} ${String(value)}`)
  return `${type} t${term} ${fields.join(' ')}`
}
