/** Finds the sealed values of a document that this cluster's key does not open. */
import type { Steps } from '../../base/slices/steps.ts'
import { namedPath } from '../../config/schema/annotated-texts.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { withSecrets } from '../../config/schema/secrets.ts'
import { perPart } from '../../config/values/per-part.ts'
import { isSealed, openPassword } from './passwords.ts'
import type { Sealer } from './seal.ts'

interface SealedValue {
  readonly text: string
  readonly purpose: string
  /** Equal for the same text and purpose. */
  readonly key: string
  /** JSON pointer. */
  readonly field: string
}

const opensPerStep = 100

export const sealedValuesOf = perPart((document: ConfigurationDocument): readonly SealedValue[] => {
  const values: SealedValue[] = []
  withSecrets(document, (text, purpose, _part, field) => {
    if (isSealed(text)) values.push({ text, purpose, field, key: `${purpose} ${text}` })
    return text
  })
  return values
})

/** Makes a function that lists the paths of such values. It decrypts only those that the previous document lacked. */
export function unreadableSecretFinder(sealer: Sealer | undefined) {
  const results = new WeakMap<ConfigurationDocument, readonly string[]>()
  let known = new Set<string>()
  return function* (document: ConfigurationDocument): Steps<readonly string[]> {
    if (results.has(document)) return results.get(document)!
    const [readable, paths] = [new Set<string>(), new Set<string>()]
    for (const [index, { text, purpose, key, field }] of sealedValuesOf(document).entries()) {
      if (known.has(key) || openPassword(text, sealer, purpose) !== undefined) readable.add(key)
      else paths.add(namedPath(document, field))
      if ((index + 1) % opensPerStep === 0) yield
    }
    known = readable
    return results.set(document, [...paths]).get(document)!
  }
}
