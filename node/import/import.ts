/** The importers' entry point for the CLI and the API: detects the format of a text and converts it. Pure. */
import { bigipMessages } from '../../messages/en/bigip.ts'
import { coded, textOf, type Message } from '../../messages/message.ts'
import { additionKey } from '../config/change/addition.ts'
import type { Problem } from '../config/schema/document.ts'
import type { ValidationResult } from '../config/validate.ts'
import { withLineFeeds } from '../config/values/text.ts'
import { poolAtLevel } from '../config/templates/pools.ts'
import { toYaml } from '../config/yaml/yaml.ts'
import { cutOverFactsOf, type CutOverFacts } from './cut-over.ts'
import { Draft, type CertificateNeed, type Note } from './draft/draft.ts'
import { noFiles, type Files } from './draft/files.ts'
import { importF5, type F5Options, type VirtualServerResult } from './f5/f5.ts'
import { importHaproxy } from './haproxy/haproxy.ts'
import { importKeepalived } from './keepalived/keepalived.ts'
import { compactYaml } from './nginx/compact-yaml.ts'
import { importNginx } from './nginx/nginx.ts'
import { validateRepairing } from './draft/repair.ts'
import { whyNothingIsServed, whyUnusable } from './draft/serving.ts'

export { importHaproxy, importNginx }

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
  readonly notes: readonly Note[]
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

export interface ConvertOptions extends F5Options {
  /** A keepalived.conf that belongs to the proxy's file. `name`: how notes refer to it. */
  readonly keepalived?: { readonly name: string; readonly text: string; readonly files: Files } | undefined
  /** How the cut-over list names the imported file. Left out: by its format. */
  readonly name?: string
  /** The node that replaces the machine of the keepalived.conf. */
  readonly node?: string | undefined
  /** The command level of the cluster that gets the document. Left out: the newest. */
  readonly level?: number | undefined
}

/** Why a file cannot be parsed. */
export interface Unreadable {
  readonly cause: Message | string
  /** `keepalived`: the accompanying keepalived.conf. */
  readonly input: 'text' | 'keepalived'
}

/** As `tryConvert`, with the English text of a parse error. */
export function convert(...args: Parameters<typeof tryConvert>): Conversion | string {
  const result = tryConvert(...args)
  return 'cause' in result ? textOf(result.cause) : result
}

export function tryConvert(
  saved: string,
  format: Format,
  files: Files = noFiles,
  options: ConvertOptions = {},
): Conversion | Unreadable {
  const { keepalived, node, level } = options
  if (format === 'f5') {
    if (keepalived !== undefined) return { cause: bigipMessages.keepalivedWithF5(), input: 'keepalived' }
    const imported = importF5(saved, files, options)
    if (!('draft' in imported)) return { cause: imported, input: 'text' }
    return { ...conversionOf(format, imported.draft, imported.result), virtualServers: imported.virtualServers }
  }
  const text = withLineFeeds(saved)
  let draft =
    format === 'keepalived'
      ? importKeepalived(text, files, { node, level })
      : format === 'haproxy'
        ? importHaproxy(text, files, options.level)
        : importNginx(text, files, level)
  if (!(draft instanceof Draft)) return { cause: draft, input: 'text' }
  if (keepalived !== undefined) {
    draft = importKeepalived(withLineFeeds(keepalived.text), keepalived.files, {
      draft,
      node,
      level,
      file: keepalived.name,
    })
    if (!(draft instanceof Draft)) return { cause: draft, input: 'keepalived' }
  }
  const result = validateRepairing(draft)
  if (!result.ok) return conversionOf(format, draft, result)
  const pools = result.document.pools.map((pool) => poolAtLevel(pool, options.level))
  return conversionOf(format, draft, { ...result, document: { ...result.document, pools } }, options.name)
}

function conversionOf(format: Format, draft: Draft, result: ValidationResult, name: string = format): Conversion {
  const notes = draft.notes.toSorted((a, b) => Number(b.blocks === true) - Number(a.blocks === true))
  const common = { format, notes, certificates: [...draft.certificates.values()] }
  if (!result.ok) return { ...common, problems: result.problems, yaml: '', document: draft.document() }
  const { document } = result
  const isVipsOnly = format === 'keepalived' && document.vips.length > 0 && document.listeners.length === 0
  const nothingToServe = isVipsOnly ? undefined : whyNothingIsServed(document)
  const unusable = format === 'keepalived' ? undefined : whyUnusable(document, draft)
  const yaml = format === 'nginx' ? compactYaml(document) : toYaml(document, { omitDefaults: true })
  return {
    ...common,
    problems: [],
    cutOver: cutOverFactsOf(document, draft, format === 'f5' ? [] : common.certificates, name),
    ...(nothingToServe === undefined ? {} : coded('nothingToServe', nothingToServe)),
    ...(unusable === undefined ? {} : coded('unusable', unusable)),
    yaml: `${yaml}${additionKey}: add # With --part, the cluster keeps the settings that this file does not have.\n`,
    document,
  }
}

/** Everything for which an import counts as failed. */
export function problemsOf({ problems, nothingToServeCoded }: Conversion): readonly Problem[] {
  return nothingToServeCoded === undefined
    ? problems
    : [{ field: '/listeners', ...coded('message', nothingToServeCoded) }]
}

/** Comment lines for the head of the YAML, so that whoever edits it sees what is blocked. `file`: the imported one. */
export function blockedComment(notes: readonly Note[], file: string): string {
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
