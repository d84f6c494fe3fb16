/** Priorities for systemd's journal, which takes every line as `info` unless it starts with `<N>` (sd-daemon(3)). */
import { identifyDescriptor } from '../../base/disk/kernel-files.ts'

const prefixes = { debug: '<7>', info: '<6>', warn: '<4>', error: '<3>' } as const

let isJournal: boolean | undefined

/** Programs inherit `JOURNAL_STREAM` even if their output is redirected, so it must name this very stream. */
function stderrIsJournal(): boolean {
  const stream = process.env['JOURNAL_STREAM']
  return stream !== undefined && stream === identifyDescriptor(2)
}

/** What a line on stderr starts with. Empty unless stderr is the journal. */
export function journalPrefix(level: keyof typeof prefixes): string {
  isJournal ??= stderrIsJournal()
  return isJournal ? prefixes[level] : ''
}

/** Gives the journal's priority to the lines of a command's output that start with `error:` or `warning:`. */
export const withPriority = (text: string): string =>
  text.replaceAll(/^(?:error|warning):/gm, (label) => journalPrefix(label === 'error:' ? 'error' : 'warn') + label)

/** Writes one line to stderr, for programs that have no structured log. */
export const printWarning = (line: string): void => console.error(journalPrefix('warn') + line)
