/** Finds variables in texts that are sent as they are, such as `$client_ip` in a header without `variables: true`. Pure. */
import { configMessages } from '../../../messages/en/config.ts'
import { coded, type Message } from '../../../messages/message.ts'
import { textFinder, type AnnotatedText } from '../schema/annotated-texts.ts'
import type { ConfigurationDocument, Problem } from '../schema/document.ts'
import type { Fields } from '../values/fields.ts'
import { counterpartOf } from '../values/nginx-variables.ts'
import { namesIn, parseRequestTemplate, spelled } from '../values/variables.ts'

export interface LiteralVariable {
  readonly text: string
  readonly field: string
  readonly message: Message
  /** The object that lacks `variables`. Undefined: it cannot have that field. */
  readonly owner: Fields | undefined
}

const textsWithDollars = textFinder(
  ({ literal }) => literal !== undefined,
  (text) => text.includes('$'),
)

const isVariable = (name: string): boolean => parseRequestTemplate(spelled(name)).ok

/**
 * In a header that can have variables, every name counts, also a misspelled one. Elsewhere only the variables of Haechi
 * and nginx do, because pages have scripts, and paths have names such as `$metadata`. `$5` is a price everywhere.
 */
function messageFor({ text, annotations: { literal } }: AnnotatedText): Message | undefined {
  const names = namesIn(text).filter((name) => /^[A-Za-z_]/.test(name))
  const known = names.find((name) => isVariable(name) || counterpartOf(name) !== undefined)
  // Another name is not quoted, because it may be a part of a credential.
  if (known === undefined) return literal === 'header' && names.length > 0 ? configMessages.literalName() : undefined
  const name = JSON.stringify(spelled(known))
  if (typeof literal === 'object') return configMessages.takesNoVariables({ name, remedy: literal })
  if (isVariable(known)) return configMessages.literalVariable({ name })
  return configMessages.literalNginxVariable({ name, own: JSON.stringify(spelled(counterpartOf(known)!)) })
}

/** It leaves out the objects of controllers, which users cannot edit. */
export function literalVariablesOf(document: ConfigurationDocument): LiteralVariable[] {
  return textsWithDollars(document).flatMap((found) => {
    const { text, field, parent, annotations } = found
    const [, list = '', index] = field.split('/', 3)
    const object = ((document as Fields)[list] as readonly Fields[])[Number(index)]
    // One switch holds for all values of a map.
    const owner = typeof annotations.literal === 'object' ? undefined : list === 'maps' ? object : (parent as Fields)
    if (owner?.['variables'] !== undefined || object?.['managedBy'] !== undefined) return []
    const message = messageFor(found)
    return message === undefined ? [] : { text, field, message, owner }
  })
}

/** @param current the active document. A text that it has as often is not new, even if its object was renamed. */
export function literalVariableErrors(document: ConfigurationDocument, current?: ConfigurationDocument): Problem[] {
  const found = Map.groupBy(literalVariablesOf(document), ({ text }) => text)
  const stored = Map.groupBy(current && found.size > 0 ? literalVariablesOf(current) : [], ({ text }) => text)
  return [...found]
    .flatMap(([text, uses]) => (uses.length > (stored.get(text)?.length ?? 0) ? uses : []))
    .map(({ field, message }) => ({ field, ...coded('message', message) }))
}
