/**
 * Seals the secrets of a document before it is stored, so that revisions, diffs, the audit log and witnesses never have
 * them in clear. A client that sends the sealed text back leaves the secret unchanged.
 */
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { withSecrets, withUrlPath } from '../../config/schema/secrets.ts'
import { type Sealer, sealerOf } from './seal.ts'

const prefix = 'sealed:'

export const isSealed = (secret: string): boolean => secret.startsWith(prefix)

/**
 * The document with every secret sealed. An unchanged secret keeps its sealed text, so that applying the same file
 * twice changes nothing.
 * @param before the active document
 * @param directory data directory of this node
 */
export function withSealedPasswords(
  document: ConfigurationDocument,
  before: ConfigurationDocument,
  directory: string,
): ConfigurationDocument {
  const hasClearSecrets = withSecrets(document, (secret) => (isSealed(secret) ? secret : prefix)) !== document
  if (!hasClearSecrets) return document
  const sealer = sealerOf(directory)
  if (sealer === undefined) throw new Error('this machine has no key to seal passwords with')
  // By purpose and clear text. New secrets are added too: one used in two places must get one sealed text, or applying
  // the same file again would replace the second with the first.
  const known = new Map<string, string>()
  withSecrets(before, (sealed, purpose) => {
    const clear = isSealed(sealed) ? openPassword(sealed, sealer, purpose) : undefined
    if (clear !== undefined && !known.has(`${purpose}:${clear}`)) known.set(`${purpose}:${clear}`, sealed)
    return sealed
  })
  return withSecrets(document, (secret, purpose) => {
    if (isSealed(secret)) return secret
    const key = `${purpose}:${secret}`
    const sealed = known.get(key) ?? sealPassword(secret, sealer, purpose)
    known.set(key, sealed)
    return sealed
  })
}

/** Without a `seed`, the nonce is random, so each call returns a different text. */
export const sealPassword = (password: string, sealer: Sealer, purpose: string, seed?: string): string =>
  prefix + Buffer.from(sealer.seal(purpose, Buffer.from(password), seed)).toString('base64url')

/** The decrypted password; undefined if another cluster sealed it, or it was modified. */
export function openPassword(
  password: string,
  sealer: Sealer | undefined,
  purpose: string = 'bgp-password',
): string | undefined {
  if (!isSealed(password)) return password
  const opened = sealer?.open(purpose, Buffer.from(password.slice(prefix.length), 'base64url'))
  return opened === undefined ? undefined : Buffer.from(opened).toString()
}

/** Opens the secrets for an encrypted backup. One not sealed by this cluster stays, and is reported to `lost`. */
export function withOpenedPasswords(
  document: ConfigurationDocument,
  sealer: Sealer,
  lost: () => void,
): ConfigurationDocument {
  return withSecrets(document, (secret, purpose) => {
    const opened = openPassword(secret, sealer, purpose)
    if (opened === undefined) lost()
    return opened ?? secret
  })
}

/** The address of a webhook with its path in clear; undefined when it was sealed by another cluster. */
export function openUrl(url: string, sealer: Sealer | undefined): string | undefined {
  let isOpen = true
  const opened = withUrlPath(url, (path) => {
    const clear = openPassword(path, sealer, 'webhook-path')
    isOpen = clear !== undefined
    return clear ?? path
  })
  return isOpen ? opened : undefined
}
