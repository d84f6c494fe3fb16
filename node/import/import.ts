/** The importers' entry point for the CLI and the API: converts a text of a known format. Pure. */
import { bigipMessages } from '../../messages/en/bigip.ts'
import { coded, textOf, type Message } from '../../messages/message.ts'
import { additionKey } from '../config/change/addition.ts'
import { withoutInheritance } from '../config/inheritance/replacement.ts'
import { literalVariablesOf } from '../config/submission/literal-variables.ts'
import { validateDocument, type ValidationResult } from '../config/validate.ts'
import { withLineFeeds } from '../config/values/text.ts'
import { toYaml } from '../config/yaml/yaml.ts'
import type { Conversion, Format } from './conversion.ts'
import { cutOverFactsOf } from './cut-over.ts'
import { Draft } from './draft/draft.ts'
import { noFiles, type Files } from './draft/files.ts'
import { withEntries } from './entries.ts'
import type { EntryOffer } from './entry-offer.ts'
import { importF5, type F5Options } from './f5/f5.ts'
import { importHaproxy } from './haproxy/haproxy.ts'
import { importKeepalived } from './keepalived/keepalived.ts'
import { compactYaml } from './nginx/compact-yaml.ts'
import { importNginx } from './nginx/nginx.ts'
import { validateRepairing } from './draft/repair.ts'
import { whyNothingIsServed, whyUnusable } from './draft/serving.ts'

export { importHaproxy, importNginx }

export interface ConvertOptions extends F5Options {
  /** A keepalived.conf that belongs to the proxy's file. `name`: how notes refer to it. */
  readonly keepalived?: { readonly name: string; readonly text: string; readonly files: Files } | undefined
  /** How the cut-over list names the imported file. Left out: by its format. */
  readonly name?: string
  /** The node that replaces the machine of the keepalived.conf. */
  readonly node?: string | undefined
  /** Left out: all sites stay in routes. */
  readonly entries?: EntryOffer | undefined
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
  const { keepalived, node } = options
  if (format === 'f5') {
    if (keepalived !== undefined) return { cause: bigipMessages.keepalivedWithF5(), input: 'keepalived' }
    const imported = importF5(saved, files, options)
    if (!('draft' in imported)) return { cause: imported, input: 'text' }
    const { draft, result, virtualServers, otherHosts } = imported
    // The entry from a later import of the other virtual servers would replace this one.
    const entries = options.entries && {
      ...options.entries,
      except: [...(options.entries.except ?? []), ...otherHosts],
    }
    return { ...conversionOf(format, draft, result, { entries }), virtualServers }
  }
  const text = withLineFeeds(saved)
  let draft =
    format === 'keepalived'
      ? importKeepalived(text, files, { node })
      : format === 'haproxy'
        ? importHaproxy(text, files)
        : importNginx(text, files)
  if (!(draft instanceof Draft)) return { cause: draft, input: 'text' }
  if (keepalived !== undefined) {
    draft = importKeepalived(withLineFeeds(keepalived.text), keepalived.files, { draft, node, file: keepalived.name })
    if (!(draft instanceof Draft)) return { cause: draft, input: 'keepalived' }
  }
  return conversionOf(format, draft, validateRepairing(draft), options)
}

/** The importers give each route its whole setting, so it must inherit no field from its listener. */
function withOwnGroups(result: ValidationResult): ValidationResult {
  if (!result.ok) return result
  const converted = withoutInheritance(result.document)
  return converted === result.document ? result : validateDocument(converted)
}

/** The importers mark what has variables, so any other `$` was literal in the source too. */
function withLiteralTexts(result: ValidationResult): ValidationResult {
  if (!result.ok || literalVariablesOf(result.document).length === 0) return result
  const document = structuredClone(result.document)
  for (const { owner } of literalVariablesOf(document))
    if (owner !== undefined) Object.assign(owner, { variables: false })
  return validateDocument(document)
}

function conversionOf(format: Format, draft: Draft, validated: ValidationResult, options: ConvertOptions): Conversion {
  const result = withOwnGroups(withLiteralTexts(validated))
  const { name = format, entries } = options
  const notes = draft.notes.toSorted((a, b) => Number(b.blocks === true) - Number(a.blocks === true))
  const common = { format, notes, certificates: [...draft.certificates.values()] }
  if (!result.ok) return { ...common, problems: result.problems, yaml: '', document: draft.document() }
  const routed = result.document
  const isVipsOnly = format === 'keepalived' && routed.vips.length > 0 && routed.listeners.length === 0
  const nothingToServe = isVipsOnly ? undefined : whyNothingIsServed(routed)
  const unusable = format === 'keepalived' ? undefined : whyUnusable(routed, draft)
  const document = entries === undefined ? routed : withEntries(routed, draft, entries)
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
