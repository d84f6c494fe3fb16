/**
 * Everything that any state machine has applied, as a tree: a fork is a branch. It compares the entries themselves, and
 * relies neither on terms nor on the product's digests.
 */
import type { Entry } from '../../../consensus/core/types.ts'

const decoder = new TextDecoder()

/** An applied entry, which stands for the whole history that ends with it. */
export interface Commit {
  /** Its position in `Histories.all`. A snapshot's payload is this number. */
  readonly id: number
  readonly parent: Commit | undefined
  readonly index: number
  /** Term, index, type and payload. */
  readonly text: string
  /** The last command up to here. Histories with the same one differ in nothing that a client wrote. */
  lastCommand: Commit | undefined
  readonly children: Commit[]
}

export class Histories {
  readonly empty: Commit = { id: 0, parent: undefined, index: 0, text: 'nothing', lastCommand: undefined, children: [] }
  readonly all: Commit[] = [this.empty]

  /** The history in which `entry` follows `parent`. */
  extend(parent: Commit, { term, index, type, data }: Entry): Commit {
    const text = `${term}.${index} ${type} ${decoder.decode(data)}`
    const known = parent.children.find((child) => child.text === text)
    if (known !== undefined) return known
    const commit: Commit = { id: this.all.length, parent, index, text, lastCommand: parent.lastCommand, children: [] }
    if (type === 'command') commit.lastCommand = commit
    parent.children.push(commit)
    this.all.push(commit)
    return commit
  }
}

/** The part of `history` up to `index`. */
export function upTo(history: Commit, index: number): Commit {
  let commit = history
  while (commit.index > index) commit = commit.parent!
  return commit
}

export function contains(history: Commit, commit: Commit | undefined): boolean {
  return commit === undefined || upTo(history, commit.index) === commit
}

/** Whether neither history is the beginning of the other. */
export function diverge(a: Commit, b: Commit): boolean {
  return !contains(a, b) && !contains(b, a)
}
