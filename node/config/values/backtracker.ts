/**
 * Finds the groups of a small pattern in a short input, several times faster than Pike's simulation and with the same
 * result. It tries each branch at most once at each position, so its time is linear too. Pure.
 */
import { Op, type Pattern } from './pattern.ts'

export const maxBacktrackedBytes = 512
/** One bit of an integer for each. */
const maxSplits = 32
const maxInstructions = 256

/** Whether the split at `pc` is that of a `.*` after which only the end of the pattern follows. */
function takesRest({ ops, x, y, sets }: Pattern, pc: number): boolean {
  const isLoop = x[pc] === pc + 1 && ops[pc + 1] === Op.set && ops[pc + 2] === Op.jump && x[pc + 2] === pc
  if (!isLoop || sets[x[pc + 1]!]!.includes(0)) return false
  return ops.subarray(y[pc]).every((op) => op === Op.save || op === Op.end || op === Op.match)
}

export class Backtracker {
  readonly #pattern: Pattern
  /** For each split instruction, its bit in `#tried`. */
  readonly #bits: Int32Array
  /** The instruction that takes the rest of the input; -1: none. */
  readonly #rest: number
  /** For each position of the input. */
  #tried = new Int32Array(0)
  /** Pairs of an instruction and a position. A negative instruction (-1 - slot) restores that slot. */
  readonly #stack: number[] = []

  /** @returns undefined: the pattern is too large */
  static of(pattern: Pattern): Backtracker | undefined {
    const { ops } = pattern
    if (ops.length > maxInstructions) return undefined
    let splits = 0
    const bits = Int32Array.from(ops, (op) => (op === Op.split ? 1 << splits++ : 0))
    return splits > maxSplits ? undefined : new Backtracker(pattern, bits)
  }

  private constructor(pattern: Pattern, bits: Int32Array) {
    this.#pattern = pattern
    this.#bits = bits
    this.#rest = pattern.ops.findIndex((op, pc) => op === Op.split && takesRest(pattern, pc))
  }

  /** As `Regex.exec`. */
  exec(buffer: Uint8Array, start: number, end: number, out: Int32Array): boolean {
    if (this.#tried.length <= end - start) this.#tried = new Int32Array(end - start + 32)
    const tried = this.#tried
    for (let i = 0; i <= end - start; i++) tried[i] = 0
    for (let i = 0; i < out.length; i++) out[i] = -1
    const last = this.#pattern.ops[1] === Op.begin && this.#pattern.ops[0] === Op.save ? start : end
    for (let from = start; from <= last; from++) if (this.#matchFrom(from, buffer, start, end, out)) return true
    return false
  }

  #matchFrom(from: number, buffer: Uint8Array, start: number, end: number, out: Int32Array): boolean {
    const { ops, x, y, sets, classes } = this.#pattern
    const bits = this.#bits
    const tried = this.#tried
    const stack = this.#stack
    let depth = 0
    for (let pc = 0, at = from; ;) {
      const op = ops[pc]
      if (op === Op.set && at < end && sets[x[pc]!]![classes[buffer[at]!]!] === 1) {
        pc++
        at++
      } else if (pc === this.#rest) {
        at = end
        pc = y[pc]!
      } else if (op === Op.split && (tried[at - start]! & bits[pc]!) === 0) {
        tried[at - start]! |= bits[pc]!
        stack[depth++] = y[pc]!
        stack[depth++] = at
        pc = x[pc]!
      } else if (op === Op.jump) pc = x[pc]!
      else if (op === Op.save) {
        const slot = x[pc++]!
        stack[depth++] = -1 - slot
        stack[depth++] = out[slot]!
        out[slot] = at
      } else if ((op === Op.begin && at === start) || (op === Op.end && at === end)) pc++
      else if (op === Op.match) return true
      else {
        do {
          if (depth === 0) return false
          at = stack[--depth]!
          pc = stack[--depth]!
          if (pc < 0) out[-1 - pc] = at
        } while (pc < 0)
      }
    }
  }
}
