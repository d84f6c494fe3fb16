/** Finds and replaces the texts of a document that have certain annotations. Only their paths are visited. Pure. */
import type { Fields } from '../values/fields.ts'
import { annotationsOf, type AdministratorOnly, type Annotations } from './base/parts.ts'
import type { SchemaNode } from './complete.ts'
import { ConfigurationDocument, type AnyDocument } from './document.ts'
import { entriesWhere } from '../values/per-part.ts'
import { pathKey, type PathSelector } from '../values/site-path.ts'

export interface AnnotatedText {
  readonly text: string
  /** JSON pointer. */
  readonly field: string
  /** Those of the field, with the `administratorOnly` of a field around it. */
  readonly annotations: Annotations
  /** The object or list that has the text. */
  readonly parent: unknown
}

type Change = (found: AnnotatedText) => string
type Select = (annotations: Annotations) => boolean
type Test = (text: string) => boolean
/** Returns `value` itself if no text in it changes. */
type Visit = (value: unknown, field: string, parent: unknown, change: Change) => unknown

/** For a longer list, it pays to remember which items have texts. */
const maxUnindexedItems = 16

/** Undefined: the schema has no selected field. */
function visitOf(
  schema: SchemaNode,
  select: Select,
  test: Test,
  administratorOnly?: AdministratorOnly,
): Visit | undefined {
  const annotations = { ...(administratorOnly && { administratorOnly }), ...annotationsOf(schema) }
  if (select(annotations)) {
    if (schema.type !== 'string') throw new Error(`only a text can have the annotations ${JSON.stringify(annotations)}`)
    return (text, field, parent, change) =>
      test(text as string) ? change({ text: text as string, field, annotations, parent }) : text
  }
  const visitItem = schema.items && visitOf(schema.items, select, test, annotations.administratorOnly)
  if (visitItem !== undefined) {
    const hasTexts = (item: unknown): boolean => {
      let count = 0
      visitItem(item, '', undefined, ({ text }) => (count++, text))
      return count > 0
    }
    const entriesWithTexts = entriesWhere(hasTexts)
    return (value, field, _parent, change) => {
      const list = value as readonly unknown[]
      let result: unknown[] | undefined
      for (const [index, item] of list.length > maxUnindexedItems ? entriesWithTexts(list) : list.entries()) {
        const changed = visitItem(item, `${field}/${index}`, list, change)
        if (changed !== item) (result ??= [...list])[index] = changed
      }
      return result ?? list
    }
  }
  const children = Object.entries(schema.properties ?? {}).flatMap(([key, child]) => {
    const visit = visitOf(child, select, test, annotations.administratorOnly)
    return visit === undefined ? [] : [{ key, visit }]
  })
  if (children.length === 0) return undefined
  return (value, field, _parent, change) => {
    let result = value as Fields
    for (const { key, visit } of children) {
      if (result[key] === undefined) continue
      const child = visit(result[key], `${field}/${key}`, value, change)
      if (child !== result[key]) result = { ...result, [key]: child }
    }
    return result
  }
}

/** Makes a function that replaces each selected text of a valid document. Unchanged objects keep their identity. */
export function textMapper(
  select: Select,
  test: Test = () => true,
): (document: AnyDocument, change: Change) => AnyDocument {
  const visit = visitOf(ConfigurationDocument as unknown as SchemaNode, select, test)
  return (document, change) => (visit?.(document, '', undefined, change) ?? document) as AnyDocument
}

/**
 * Makes a function that lists the selected texts of a valid document, in the document's order.
 * @param test of the text. The entries of a long list that have none which passes are visited only once.
 */
export function textFinder(select: Select, test?: Test): (document: AnyDocument) => AnnotatedText[] {
  const map = textMapper(select, test)
  return (document) => {
    const texts: AnnotatedText[] = []
    map(document, (found) => {
      texts.push(found)
      return found.text
    })
    return texts
  }
}

/** The JSON pointer of a text, with names in place of indexes where entries have one: `pools/web/healthCheck/password`. */
export function namedPath(document: ConfigurationDocument, field: string): string {
  let value: unknown = document
  const names: string[] = []
  for (const key of field.split('/').slice(1)) {
    const isEntry = Array.isArray(value)
    value = (value as Fields)[key]
    const { name } = value as Fields
    const isSitePath = names[0] === 'sites' && names.length === 3 && names[2] === 'paths'
    const label = isSitePath ? pathKey(value as PathSelector) : name
    names.push(isEntry && typeof label === 'string' ? label : key)
  }
  return names.join('/')
}
