/** Updates a YAML file to match a document, and keeps whatever already agrees, as it is written. Pure. */
import { isMap, visit, type Document } from 'yaml'
import { clearKey, mergeParts } from '../change/merge.ts'
import { objectLists } from '../change/plan.ts'
import { sectionsOfParts, statedBy } from '../change/sections.ts'
import { mapNamedPools, withStatedDefaults } from '../expansion/named-pools.ts'
import { namedPath } from '../schema/annotated-texts.ts'
import type { ConfigurationDocument, Problem } from '../schema/document.ts'
import { normalizeInput, validateInput } from '../typed.ts'
import { asTyped } from '../validate.ts'
import type { Fields } from '../values/fields.ts'
import { sameValue } from '../values/compare.ts'
import { Reference, referenceTags, resolveReferences, type ReadReference } from '../yaml/references.ts'
import { readValue, readYaml, type ValueReading, type YamlReading } from '../yaml/yaml.ts'
import { expandAliases, plainOf, restoreAliases } from './aliases.ts'
import { Editor } from './editor.ts'
import { mapSecrets, root, type Secret } from './meaning.ts'
import { withOriginalLines } from './original-lines.ts'

interface Refused {
  readonly ok: false
  readonly problems: readonly Problem[]
}

/** `replaced`: the references that had other values than the document, if any. */
export type YamlUpdate =
  | { readonly ok: true; readonly text: string; readonly replaced?: readonly Reference[] }
  | Refused

export interface UpdateOptions {
  /** Update only the text's own objects and sections, and remove those that the document no longer has. */
  readonly isPart?: boolean
  readonly readReference?: ReadReference
  /** The sealed text that the document has for a secret of the file. Undefined: it has none. */
  readonly sealedOf?: (secret: Secret) => string | undefined
}

/** An edit can affect another field, and the edit of that a third one. The last round finds nothing to do. */
const maxRounds = 5

const noReferences: ReadReference = () => ({ cause: 'references cannot be read here' })

const refusal = (message: string): Refused => ({ ok: false, problems: [{ field: '', message, line: 1, column: 1 }] })

/** The value of a file, with the texts of its references. */
function resolved(reading: ValueReading, read: ReadReference = noReferences): { ok: true; value: unknown } | Refused {
  if (!reading.ok) return reading
  const { value, problems } = resolveReferences(reading.value, read)
  if (problems.length === 0) return { ok: true, value }
  return { ok: false, problems: problems.map((problem) => ({ ...problem, ...reading.locate(problem) })) }
}

/** The secrets of a file, each with its `namedPath`. A file that cannot be read has none. */
export function secretsOfFile(text: string, read: ReadReference): (Secret & { readonly path: string })[] {
  const reading = readValue(text, referenceTags)
  const file = resolved(reading, read)
  if (!reading.ok || !file.ok) return []
  const { value } = normalizeInput(file.value, reading.spelling)
  const secrets: Secret[] = []
  mapSecrets(value, (secret) => (secrets.push(secret), secret.text))
  return secrets.map((secret) => ({ ...secret, path: namedPath(value as ConfigurationDocument, secret.field) }))
}

const sealed = (value: unknown, { sealedOf }: UpdateOptions): unknown =>
  mapSecrets(value, (secret) => sealedOf?.(secret) ?? secret.text)

/** Whether applying the text would change nothing. A long file needs no syntax tree for this. */
function matches(text: string, document: ConfigurationDocument, options: UpdateOptions): boolean {
  const reading = readValue(text, referenceTags)
  const file = resolved(reading, options.readReference)
  if (!reading.ok || !file.ok) return false
  const merged = mergeParts(options.isPart === true ? document : {}, [file.value])
  const spelling = (field: string): string | undefined => reading.spelling(merged.origin(field)?.field ?? '')
  const result = validateInput(merged.value, { spelling, isFragment: true })
  return merged.problems.length === 0 && result.ok && sameValue(sealed(result.document, options), document)
}

/** Updates the text where it differs from the document, or returns why it cannot be read. */
export function updateYaml(written: string, document: ConfigurationDocument, options: UpdateOptions = {}): YamlUpdate {
  if (matches(written, document, options)) return { ok: true, text: written }
  const original = written.replaceAll(/\r\n?/g, '\n')
  const style = { lineWidth: 0, ...styleOf(original) }
  const replaced: Reference[] = []
  let text = original
  let reading: YamlReading = readYaml(text, referenceTags)
  for (let round = 0; round < maxRounds; round++) {
    if (!reading.ok) return reading
    const file = resolved(reading, options.readReference)
    if (!file.ok) return file
    const tree: Document = reading.document
    if (!isMap(tree.contents)) return refusal('expected a configuration document')
    const { value, refused } = normalizeInput(file.value, reading.spelling)
    const now = options.isPart === true ? partOf(document, file.value as Fields) : document
    const formatted = textOf(tree, style)
    const copies = expandAliases(tree, reading.aliases)
    const editor = new Editor(tree, refused)
    const said = asTyped(now as ConfigurationDocument)
    const typed = mapNamedPools(sealed(value, options) as Fields, document.sites, withStatedDefaults)
    editor.update(tree.contents, { ...root, field: '', typed, now, said })
    if (!editor.hasChanged) {
      const result = text === original ? written : text.replaceAll('\n', /\r\n?|\n/.exec(written)?.[0] ?? '\n')
      return { ok: true, text: result, ...(replaced.length > 0 && { replaced }) }
    }
    replaced.push(...editor.replaced)
    const meant = plainOf(tree.contents)
    restoreAliases(tree, copies)
    const edited = textOf(tree, style)
    text = withOriginalLines(text, formatted, edited)
    reading = readYaml(text, referenceTags)
    if (!reading.ok || !sameValue(reading.value, meant)) reading = readYaml((text = edited), referenceTags)
  }
  return refusal('cannot be updated to match the configuration')
}

/** The library writes a tagged text, but no `Reference`. */
function textOf(tree: Document, style: Parameters<Document['toString']>[0]): string {
  const copy = tree.clone()
  visit(copy, {
    Scalar: (_key, scalar) => void (scalar.value instanceof Reference && (scalar.value = scalar.value.name)),
  })
  return copy.toString(style)
}

/** The objects and sections of the document that a part names, in the part's order. */
function partOf(document: ConfigurationDocument, part: Fields): Fields {
  const whole = document as unknown as Fields
  // A part that clears a section states all of it.
  const isCleared = (key: string): boolean => [part[clearKey]].flat().includes(key)
  const held = Object.entries(part).map(([key, value]): readonly [string, unknown] => {
    if (sectionsOfParts.has(key))
      return [key, statedBy(sectionsOfParts.get(key)!, whole[key], isCleared(key) ? undefined : value)]
    if (!Array.isArray(value) || !objectLists.some((list) => list === key)) return [key, whole[key]]
    const objects = new Map(
      ((whole[key] ?? []) as readonly { readonly name: string }[]).map((object) => [object.name, object]),
    )
    return [key, value.flatMap((item) => objects.get(String((item as { name?: unknown } | null)?.name)) ?? [])]
  })
  return Object.fromEntries(held.filter(([, value]) => value !== undefined))
}

/** Detects the indentation style of the file. */
function styleOf(text: string): { indent: number; indentSeq: boolean; flowCollectionPadding: boolean } {
  const lines = text.split('\n').filter((line) => /^\s*[^\s#]/.test(line))
  const indent = lines.map((line) => /^ */.exec(line)![0].length).find((spaces) => spaces > 0) ?? 2
  const level = lines.some(
    (line, index) => /^[\w"'-]+:\s*(#.*)?$/.test(line) && lines[index + 1]?.startsWith('- ') === true,
  )
  return { indent: Math.min(indent, 8), indentSeq: !level, flowCollectionPadding: !/\{[^\s}]/.test(text) }
}
