/**
 * `!env NAME` and `!file PATH` in a configuration file. They are YAML tags, so no text can be mistaken for one, and they
 * are replaced after parsing, so a value cannot add fields. Only the command line reads them: a node must not give its
 * own variables and files to a client. Pure.
 */
import type { ScalarTag } from 'yaml'
import { pointerToken, type SchemaNode } from '../schema/complete.ts'
import { annotationsOf } from '../schema/base/parts.ts'
import { ConfigurationDocument, type Problem } from '../schema/document.ts'
import { isExtensionKey } from '../typed.ts'

const kinds = ['env', 'file'] as const

export class Reference {
  readonly kind: (typeof kinds)[number]
  /** The variable's name, or the file's path. */
  readonly name: string
  constructor(kind: Reference['kind'], name: string) {
    this.kind = kind
    this.name = name
  }

  toString(): string {
    return `!${this.kind} ${this.name}`.trimEnd()
  }
}

export const referenceTags: readonly ScalarTag[] = kinds.map((kind) => ({
  tag: `!${kind}`,
  resolve: (name) => new Reference(kind, name),
}))

/** Gives the text of a reference, or why there is none. */
export type ReadReference = (reference: Reference) => string | { readonly cause: string }

export interface Resolved {
  readonly value: unknown
  /** By JSON pointer: what each reference, or each entry of its list, was replaced with. */
  readonly texts: ReadonlyMap<string, { readonly reference: Reference; readonly text: string }>
  readonly problems: readonly Problem[]
}

/** Replaces the references in a parsed document or part. Validation later converts a text to its field's type. */
export function resolveReferences(root: unknown, read: ReadReference): Resolved {
  const texts = new Map<string, { reference: Reference; text: string }>()
  const problems: Problem[] = []

  const resolve = (reference: Reference, schema: SchemaNode | undefined, field: string): unknown => {
    const found = read(reference)
    const refuse = (cause: string): undefined => void problems.push({ field, message: `${reference}: ${cause}` })
    if (typeof found !== 'string') return refuse(found.cause)
    // Editors and `echo` end a file with a line break.
    const text = found.replace(/(?<![\r\n])[\r\n]+$/, '')
    const entries = schema?.items && entriesOf(text, schema.items)
    // CI systems pass an unknown secret as an empty text, and an empty list could open a guard.
    if (text.trim() === '' || entries?.length === 0) return refuse('the value is empty')
    texts.set(field, { reference, text })
    for (const [index, entry] of entries?.entries() ?? []) texts.set(`${field}/${index}`, { reference, text: entry })
    return entries ?? text
  }

  const visit = (value: unknown, schema: SchemaNode | undefined, field: string): unknown => {
    if (value instanceof Reference) return resolve(value, schema, field)
    if (Array.isArray(value)) return value.map((item, index) => visit(item, schema?.items, `${field}/${index}`))
    if (typeof value !== 'object' || value === null) return value
    return Object.fromEntries(
      Object.entries(value).map(([key, child]) => [
        key,
        field === '' && isExtensionKey(key)
          ? child
          : visit(child, schema?.properties?.[key], `${field}/${pointerToken(key)}`),
      ]),
    )
  }

  return { value: visit(root, ConfigurationDocument as unknown as SchemaNode, ''), texts, problems }
}

/** A comma can be part of a secret. */
function entriesOf(text: string, items: SchemaNode): string[] {
  return text
    .split(annotationsOf(items).secret === undefined ? /[,\n]/ : '\n')
    .map((entry) => entry.trim())
    .filter((entry) => entry !== '')
}
