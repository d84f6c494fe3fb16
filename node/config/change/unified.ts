/** A unified diff of two texts, computed in bounded time. For display only: it never enters the replicated state. */
import { structuredPatch, type StructuredPatchHunk } from 'diff'

/** Insertions plus deletions up to which the shortest diff is searched: time and memory grow with its square. */
const maxEditLength = 1000

/**
 * Hunks in the format of `diff -u`, or the empty string when the texts are equal. Each text is empty or ends with a
 * newline. `fromName` and `toName` go into the header; `context` is the number of unchanged lines around a change.
 */
export function unifiedText(from: string, to: string, fromName: string, toName: string, context = 3): string {
  if (from === to) return ''
  const patch = structuredPatch(fromName, toName, from, to, undefined, undefined, { context, maxEditLength })
  const hunks = patch?.hunks ?? [replacement(from.split('\n').slice(0, -1), to.split('\n').slice(0, -1), context)]
  const lines = hunks.flatMap(({ oldStart, oldLines, newStart, newLines, lines: body }) => [
    `@@ -${range(oldStart, oldLines)} +${range(newStart, newLines)} @@`,
    ...body,
  ])
  return `--- ${fromName}\n+++ ${toName}\n${lines.join('\n')}\n`
}

/** The start of an empty range is the line before it. */
function range(start: number, count: number): string {
  if (count === 0) return `${start - 1},0`
  return count === 1 ? String(start) : `${start},${count}`
}

/** The fallback beyond `maxEditLength`: one hunk that replaces everything from the first to the last changed line. */
function replacement(from: readonly string[], to: readonly string[], context: number): StructuredPatchHunk {
  const shorter = Math.min(from.length, to.length)
  let head = 0
  while (head < shorter && from[head] === to[head]) head++
  let tail = 0
  while (head + tail < shorter && from.at(-1 - tail) === to.at(-1 - tail)) tail++
  const start = Math.max(0, head - context)
  const omitted = start + Math.max(0, tail - context)
  const lines = [
    ...from.slice(start, head).map((line) => ` ${line}`),
    ...from.slice(head, from.length - tail).map((line) => `-${line}`),
    ...to.slice(head, to.length - tail).map((line) => `+${line}`),
    ...from.slice(from.length - tail, from.length - tail + context).map((line) => ` ${line}`),
  ]
  return {
    oldStart: start + 1,
    oldLines: from.length - omitted,
    newStart: start + 1,
    newLines: to.length - omitted,
    lines,
  }
}
