/** Opens the secrets in listeners and routes, so that a filter reads them like its other settings. */
import { randomBytes } from 'node:crypto'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { withSecrets } from '../../config/schema/secrets.ts'
import type { Log } from '../../observe/node-log/log.ts'
import { openPassword } from './passwords.ts'
import type { Sealer } from './seal.ts'

/** Makes a function that returns the document for the workers. Secrets in all other sections stay sealed. */
export function listenerSecretOpener(sealer: Sealer | undefined, log: Log, mapSecrets = withSecrets) {
  const opened = new WeakMap<object, ConfigurationDocument['listeners']>()
  const open = (secret: string, purpose: string): string => {
    const clear = openPassword(secret, sealer, purpose)
    if (clear === undefined) log('error', `cannot decrypt a listener's secret (${purpose}); enter it again`)
    // Every viewer can read the sealed text, so a filter must never use it as a key.
    return clear ?? randomBytes(32).toString('base64url')
  }
  return (document: ConfigurationDocument): ConfigurationDocument => {
    const sealed = document.listeners
    const listeners = opened.get(sealed) ?? mapSecrets({ listeners: sealed } as ConfigurationDocument, open).listeners
    opened.set(sealed, listeners)
    return listeners === sealed ? document : { ...document, listeners }
  }
}
