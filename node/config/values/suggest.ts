/** “Did you mean …”: the known word that is nearest to a mistyped one. */
import { clauses } from '../../../messages/en/common.ts'
import { configMessages } from '../../../messages/en/config.ts'
import type { Message } from '../../../messages/message.ts'

const maxLength = 63

/** The nearest of `known`, or undefined when none is near enough to be what was meant. */
export function nearest(word: string, known: Iterable<string>): string | undefined {
  if (word.length === 0 || word.length > maxLength) return undefined
  const bare = fold(word)
  let best: string | undefined
  let bestDistance = Math.max(1, Math.floor(word.length / 3)) + 1
  for (const candidate of known) {
    if (candidate.length > maxLength || candidate === word) continue
    if (bare !== '' && fold(candidate) === bare) return candidate
    const distance = editDistance(word, candidate, bestDistance)
    if (distance < bestDistance) {
      best = candidate
      bestDistance = distance
    }
  }
  return best
}

/** `problem; did you mean "guess"?`, or the problem alone when there is no guess. */
export function withSuggestion(problem: Message, guess: string | undefined): Message {
  return guess === undefined ? problem : clauses([problem, configMessages.didYouMean({ guess: JSON.stringify(guess) })])
}

/** Case and separators aside: `health_check` and `healthCheck` are the same word. */
export function fold(word: string): string {
  return word.toLowerCase().replaceAll(/[^a-z0-9]/g, '')
}

/**
 * Optimal string alignment distance (insertions, deletions, substitutions and adjacent swaps); any number ≥ `limit`
 * when it is not below it. Both words have at most `maxLength` characters.
 */
function editDistance(a: string, b: string, limit: number): number {
  if (Math.abs(a.length - b.length) >= limit) return limit
  let beforeLast: number[] = []
  let last = Array.from({ length: b.length + 1 }, (_, index) => index)
  for (let i = 1; i <= a.length; i++) {
    const row = [i]
    for (let j = 1; j <= b.length; j++) {
      const substitution = last[j - 1]! + (a[i - 1] === b[j - 1] ? 0 : 1)
      let cost = Math.min(last[j]! + 1, row[j - 1]! + 1, substitution)
      if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1])
        cost = Math.min(cost, beforeLast[j - 2]! + 1)
      row.push(cost)
    }
    beforeLast = last
    last = row
  }
  return last[b.length]!
}
