/** Undoes the YAML library's formatting of the lines that an edit has not touched. Pure. */
import { diffArrays } from 'diff'

/** Time grows with its square. A file with more changed lines keeps the library's formatting. */
const maxEditLength = 4000

/** Lines of the original that the library writes as `count` lines. */
interface Segment {
  readonly lines: readonly string[]
  readonly count: number
}

/** By the first of their formatted lines. Most differ only in spaces, and then correspond one to one. */
function segmentsOf(original: readonly string[], formatted: readonly string[]): Map<number, Segment[]> | undefined {
  const bare = (lines: readonly string[]): string[] => lines.map((line) => line.replaceAll(/\s/g, ''))
  const changes = diffArrays(bare(original), bare(formatted), { maxEditLength })
  if (changes === undefined) return undefined
  const segments = new Map<number, Segment[]>()
  let [from, to] = [0, 0]
  const add = (length: number, count: number): void => {
    if (length + count > 0) segments.getOrInsert(to, []).push({ lines: original.slice(from, from + length), count })
    from += length
    to += count
  }
  let [removedLines, addedLines] = [0, 0]
  for (const { added, removed, count } of changes) {
    if (removed) removedLines += count
    else if (added) addedLines += count
    else {
      add(removedLines, addedLines)
      removedLines = addedLines = 0
      for (let line = 0; line < count; line++) add(1, 1)
    }
  }
  add(removedLines, addedLines)
  return segments
}

/**
 * The result may mean something else if the original mixes styles of indentation, so the caller must compare them.
 * @param formatted the original as the library writes it. @param edited the same after the edit
 */
export function withOriginalLines(original: string, formatted: string, edited: string): string {
  const [own, before, after] = [original, formatted, edited].map((text) => text.replace(/\n$/, '').split('\n'))
  const segments = segmentsOf(own!, before!)
  const changes = segments && diffArrays(before!, after!, { maxEditLength })
  if (changes === undefined) return edited
  const result: (readonly string[])[] = []
  let at = 0
  for (const { added, removed, count, value } of changes) {
    if (added) result.push(value)
    else if (removed) at += count
    else
      for (const end = at + count; at < end;) {
        const whole = (segments!.get(at) ?? []).filter((segment) => at + segment.count <= end)
        const covered = whole.reduce((sum, segment) => sum + segment.count, 0)
        result.push(...whole.map(({ lines }) => lines), covered === 0 ? [before![at]!] : [])
        at += covered || 1
      }
  }
  return `${result.flat().join('\n')}\n`
}
