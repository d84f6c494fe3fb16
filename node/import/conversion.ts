/** The format of an imported text, and the result of its conversion. The API uses them without loading the importers. */
import { coded, type Message } from '../../messages/message.ts'
import type { Problem } from '../config/schema/document.ts'
import { withLineFeeds } from '../config/values/text.ts'
import type { CutOverFacts } from './cut-over.ts'
import type { CertificateNeed, ImportNote } from './draft/draft.ts'
import type { VirtualServerResult } from './f5/f5.ts'

export type Format = 'haproxy' | 'nginx' | 'keepalived' | 'f5'

/** Detects the format of a text. Undefined: it is not recognized. */
export function formatOf(saved: string): Format | undefined {
  const text = withLineFeeds(saved)
  // `^` matches at every line, so leading space must not span lines: with many empty ones that would take hours.
  if (/^#TMSH-VERSION:|^[ \t]*ltm[ \t]+[a-z][^\n{;]{1,600}\{/m.test(text)) return 'f5'
  if (/^[ \t]*(?:global_defs|vrrp_(?:instance|sync_group|script)|virtual_server(?:_group)?)\b/m.test(text)) {
    return 'keepalived'
  }
  if (/^[ \t]*(?:http|stream|server|events|upstream\s+\S+)\s*\{/m.test(text)) return 'nginx'
  return /^[ \t]*(?:global|defaults|frontend|backend|listen)\b[^{;]*$/m.test(text)
    ? 'haproxy'
    : /^[ \t]*location[ \t]+[=~^/@"']/m.test(text)
      ? 'nginx'
      : undefined
}

export interface Conversion {
  readonly format: Format
  /** Notes that block traffic come first. */
  readonly notes: readonly ImportNote[]
  /** The certificates that must be in the store before the document is applied. */
  readonly certificates: readonly CertificateNeed[]
  /** Why the document is invalid, for example because two parts of the file conflict in Haechi. */
  readonly problems: readonly Problem[]
  /** Why a valid document is of no use. The command and the API treat it as a problem: see `problemsOf`. */
  readonly nothingToServe?: string
  readonly nothingToServeCoded?: Message
  /** Why the main service does not work until the document is edited. The command writes it and exits with 1. */
  readonly unusable?: string
  readonly unusableCoded?: Message
  /** The document without default values; empty if it is invalid. */
  readonly yaml: string
  /** The generated document, with all defaults if it is valid. */
  readonly document: unknown
  /** The input of `cutOverList`; absent if the document is invalid. */
  readonly cutOver?: CutOverFacts
  /** All virtual servers of a BIG-IP, whether selected or not, and even if the document is invalid. */
  readonly virtualServers?: readonly VirtualServerResult[]
}

/** Everything for which an import counts as failed. */
export function problemsOf({ problems, nothingToServeCoded }: Conversion): readonly Problem[] {
  return nothingToServeCoded === undefined
    ? problems
    : [{ field: '/listeners', ...coded('message', nothingToServeCoded) }]
}

/** Comment lines for the head of the YAML, so that whoever edits it sees what is blocked. `file`: the imported one. */
export function blockedComment(notes: readonly ImportNote[], file: string): string {
  const blocking = notes.filter(({ blocks }) => blocks)
  if (blocking.length === 0) return ''
  const lines = blocking.map((note) => `  ${note.file ?? file}:${note.line}: ${note.text}: ${note.why}`)
  // A line break in a comment would turn the rest of it into configuration.
  return [blockedHeading, ...lines]
    .map((line) => `# ${line.replaceAll(/[\p{Cc}\u2028\u2029\ufeff]/gu, ' ')}\n`)
    .join('')
}

export const blockedHeading =
  'BLOCKED: these access rules were not translated. What they guard refuses traffic until you edit the result'
