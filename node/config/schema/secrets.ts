/** The secrets of a document: the texts with the annotation `secret`. Pure. */
import { type AnnotatedText, namedPath, textFinder, textMapper } from './annotated-texts.ts'
import type { Annotations } from './base/parts.ts'
import type { ConfigurationDocument } from './document.ts'

const mapSecrets = textMapper(({ secret }) => secret !== undefined)

/** The fields that are secret as a whole, which excludes URLs. */
export const secretFieldsOf = textFinder(({ secret, secretPart }) => secret !== undefined && secretPart === undefined)

const findSecrets = textFinder(({ secret }) => secret !== undefined)

/** All secrets, by the path that `secretDates` uses. */
export const secretsByPath = (document: ConfigurationDocument): ReadonlyMap<string, AnnotatedText> =>
  new Map(findSecrets(document).map((found) => [namedPath(document, found.field), found]))

/** The document with each secret replaced by the result of `change`. */
export function withSecrets(
  document: ConfigurationDocument,
  change: (secret: string, purpose: string, part: Annotations['secretPart'], field: string) => string,
): ConfigurationDocument {
  return mapSecrets(document, ({ text, field, annotations: { secret, secretPart } }) => {
    const replace = (value: string): string => change(value, secret!, secretPart, field)
    return secretPart === 'urlPath' ? withUrlPath(text, replace) : replace(text)
  })
}

/** The URL with the part after the host replaced by the result of `change`. */
export function withUrlPath(url: string, change: (path: string) => string): string {
  const start = url.indexOf('/', url.indexOf('//') + 2) + 1
  return start === 0 || start === url.length ? url : url.slice(0, start) + change(url.slice(start))
}
