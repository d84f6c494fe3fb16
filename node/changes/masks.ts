/** Replaces the masks in a document that was read as a viewer with the stored credentials. */
import { rulesMessages } from '../../messages/en/rules.ts'
import { fieldProblem } from '../config/problem-text.ts'
import { type AnnotatedText, namedPath, textFinder, textMapper } from '../config/schema/annotated-texts.ts'
import { clearCredentials, entryName, mask, maskedValue } from '../config/schema/credentials.ts'
import type { ConfigurationDocument, Problem } from '../config/schema/document.ts'
import type { ValidationResult } from '../config/validate.ts'
import type { Fields } from '../config/values/fields.ts'

const storedTexts = textFinder(({ credential }) => credential === true)
const mapTexts = textMapper(({ credential, secret }) => credential === true || secret !== undefined)

/**
 * A mask stands only for the value in the same place, so that nobody can move a value to where it shows.
 * @param stored the documents with the values; the last that has one counts
 */
export function withoutMasks(
  document: ConfigurationDocument,
  stored: () => readonly ConfigurationDocument[],
): ValidationResult {
  const problems: Problem[] = []
  let values: Map<string, string> | undefined
  const restored = mapTexts(document, (found) => {
    if (found.text !== mask) return found.text
    values ??= new Map(stored().flatMap((known) => storedTexts(known).map((one) => [placeOf(known, one), one.text])))
    const value = found.annotations.credential && values.get(placeOf(document, found))
    if (value === undefined) problems.push(fieldProblem(found.field, rulesMessages.maskWithoutValue()))
    return value ?? mask
  })
  return problems.length > 0 ? { ok: false, problems: problems.slice(0, 100) } : { ok: true, document: restored }
}

/** Whether a document has a clear credential that `stored` does not have in the same place. */
export function hasUnknownCredential(document: ConfigurationDocument, stored: ConfigurationDocument): boolean {
  const values = new Map(clearCredentials(stored).map((one) => [placeOf(stored, one), one.text]))
  return clearCredentials(document).some((one) => values.get(placeOf(document, one)) !== one.text)
}

/** Entries with the same name are told apart by their order, as long as their number stays the same. */
function placeOf(document: ConfigurationDocument, { field, parent }: AnnotatedText): string {
  const entry = parent as Fields
  const valueAt = (pointer: string): unknown =>
    pointer
      .split('/')
      .slice(1)
      .reduce<unknown>((value, key) => (value as Fields)[key], document)
  // Rules have no names. If one took the position of another, it must not get that one's credential.
  const rule = /^.*\/(rules|responseRules)\/\d+/.exec(field)?.[0]
  if (rule !== undefined)
    return JSON.stringify([namedPath(document, rule), field.slice(rule.length), maskedValue(valueAt(rule), '')])
  const list = valueAt(field.split('/').slice(0, -2).join('/')) as readonly Fields[]
  const namesakes = list.filter((other) => entryName(other) === entryName(entry))
  const position = [namesakes.indexOf(entry), namesakes.length]
  return JSON.stringify([namedPath(document, field), entryName(entry), position, entry['variables'] === true])
}
