/** What the command and the API need of this folder: which format a text is in, and what becomes of it. Pure. */
import type { Problem } from '../../config/schema.ts'
import { validateDocument } from '../../config/validate.ts'
import { toYaml } from '../../config/yaml.ts'
import type { CertificateNeed, Note } from './draft.ts'
import { noFiles, type Files } from './files.ts'
import { importHaproxy } from './haproxy.ts'
import { importNginx } from './nginx.ts'

export { importHaproxy, importNginx }

export type Format = 'haproxy' | 'nginx'

/** Undefined: it looks like neither. */
export function formatOf(text: string): Format | undefined {
  // `^` stands for every line, so what is before a word must not reach over lines: with many empty ones that would take hours.
  if (/^[ \t]*(?:http|stream|server|events|upstream\s+\S+)\s*\{/m.test(text)) return 'nginx'
  return /^[ \t]*(?:global|defaults|frontend|backend|listen)\b[^{;]*$/m.test(text) ? 'haproxy' : undefined
}

export interface Conversion {
  readonly format: Format
  readonly notes: readonly Note[]
  /** What must be in the store before. */
  readonly certificates: readonly CertificateNeed[]
  /** Why the document is not valid, which can be when two parts of the text contradict each other here. */
  readonly problems: readonly Problem[]
  /** The document without what is as by default; empty when it is not valid. */
  readonly yaml: string
  /** As it was made, with all defaults when it is valid. */
  readonly document: unknown
}

/** @returns a text: why it cannot be read */
export function convert(text: string, format: Format, files: Files = noFiles): Conversion | string {
  const draft = format === 'haproxy' ? importHaproxy(text, files) : importNginx(text, files)
  if (typeof draft === 'string') return draft
  const result = validateDocument(draft.document())
  const common = { format, notes: draft.notes.toSorted((a, b) => Number(b.blocks === true) - Number(a.blocks === true)), certificates: [...draft.certificates.values()] }
  return result.ok
    ? { ...common, problems: [], yaml: toYaml(result.document, { omitDefaults: true }), document: result.document }
    : { ...common, problems: result.problems, yaml: '', document: draft.document() }
}
