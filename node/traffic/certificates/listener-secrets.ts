/** Opens the secrets in listeners, routes and sites, so that a filter reads them like its other settings. */
import { randomBytes } from 'node:crypto'
import type { ConfigurationDocument, EffectiveDocument } from '../../config/schema/document.ts'
import { withSecrets } from '../../config/schema/secrets.ts'
import type { Log } from '../../observe/node-log/log.ts'
import { openPassword } from './passwords.ts'
import type { Sealer } from './seal.ts'
import { annotationsOf } from '../../config/schema/base/parts.ts'
import { headerPurposes } from '../../config/schema/base/secret.ts'
import { mask } from '../../config/schema/credentials.ts'
import { schemaFields } from '../../config/schema/fields.ts'

/** The sections that configure the workers' filters: those with guards. `discovery` has only templates for routes. */
const filterSections = new Set(
  schemaFields()
    .filter(({ schema }) => annotationsOf(schema).guard !== undefined)
    .map(({ path }) => path.split('/')[1] as keyof ConfigurationDocument)
    .filter((name) => name !== 'discovery'),
)

/** Makes a function that returns the document for the workers. Secrets in all other sections stay sealed. */
export function listenerSecretOpener(sealer: Sealer | undefined, log: Log, mapSecrets = withSecrets) {
  const opened = new WeakMap<object, unknown>()
  const open = (secret: string, purpose: string): string => {
    const clear = openPassword(secret, sealer, purpose)
    if (clear === undefined) log('error', `cannot decrypt a listener's secret (${purpose}); enter it again`)
    // Every viewer can read the sealed text, so a filter must never use it as a key.
    return clear ?? randomBytes(32).toString('base64url')
  }
  return (document: EffectiveDocument): EffectiveDocument => {
    let result = document
    for (const name of filterSections) {
      const sealed = document[name] as object | undefined
      if (sealed === undefined) continue
      if (!opened.has(sealed))
        opened.set(sealed, mapSecrets({ [name]: sealed } as unknown as ConfigurationDocument, open)[name])
      if (opened.get(sealed) !== sealed) result = { ...result, [name]: opened.get(sealed) }
    }
    return result
  }
}

/**
 * The document for a test that sends nothing: conditions work as in traffic, and sealed header values show as masks.
 * A condition that `sealer` does not open is masked too.
 */
export function withOpenedConditions(
  document: ConfigurationDocument,
  sealer: Sealer | undefined,
): ConfigurationDocument {
  return withSecrets(document, (secret, purpose) => {
    if (purpose === headerPurposes.sent) return mask
    return purpose === headerPurposes.matched ? (openPassword(secret, sealer, purpose) ?? mask) : secret
  })
}
