/** Another product's description of an object, as one line that the schema accepts. Pure. */
import { maxDescriptionLength } from '../../config/schema/base/parts.ts'

export function descriptionOf(text = ''): string | undefined {
  const line = text.replaceAll(/[\s\p{Cc}]+/gu, ' ').trim()
  if (line.length <= maxDescriptionLength) return line || undefined
  return `${line.slice(0, maxDescriptionLength - 1).toWellFormed()}…`
}
