/**
 * The sealing keys of the clusters whose backups were restored here. A file that such a cluster has exported stays
 * usable: its secrets are sealed again on their way in, so everything stored has this cluster's key.
 */
import { hash } from 'node:crypto'
import { parseJson } from '../../base/json/parse.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { withSecrets } from '../../config/schema/secrets.ts'
import type { Records, RecordWrite } from '../../state/records.ts'
import { isSealed, openPassword, sealPassword } from './passwords.ts'
import { Sealer } from './seal.ts'
import { sealedValuesOf } from './unreadable-secrets.ts'

export const formerKeyPurpose: string = 'former-key'
/** Only the newest keys are tried, because each costs a decryption for every unknown value. */
const maxKeys = 8
/** Keeps a record within its size limit. */
const maxDigests = 15_000

interface FormerKey {
  readonly sealer: Sealer
  /** The digests of the sealed texts that the cluster's document had. */
  readonly stored: ReadonlySet<unknown>
}

const digestOf = (text: string): string => hash('sha256', text, 'base64').slice(0, 16)

export const keyNameOf = (sealer: Sealer): string => sealer.digest(formerKeyPurpose)

/** This cluster's key as a record of the table `former-keys`, for a backup. */
export function ownKeyRecord(sealer: Sealer, document: ConfigurationDocument): RecordWrite {
  const name = keyNameOf(sealer)
  const stored = sealedValuesOf(document)
    .slice(0, maxDigests)
    .map(({ text }) => digestOf(text))
  const plain = Buffer.from(JSON.stringify({ key: sealer.exportKey().toString('base64'), stored }))
  return { key: name, value: Buffer.from(sealer.seal(`${formerKeyPurpose} ${name}`, plain)).toString('base64') }
}

function readKeys({ entries }: Records, sealer: Sealer): FormerKey[] {
  return [...entries].slice(-maxKeys).flatMap(([name, { value }]) => {
    const plain = sealer.open(`${formerKeyPurpose} ${name}`, Buffer.from(value, 'base64'))
    const { key, stored } = (parseJson(Buffer.from(plain ?? []).toString()) ?? {}) as Record<string, unknown>
    const bytes = Buffer.from(String(key), 'base64')
    return bytes.length === 32 && Array.isArray(stored) ? { sealer: new Sealer(bytes), stored: new Set(stored) } : []
  })
}

/** Replaces the values that a former key opens. The same value always gets the same replacement. */
export function withOwnSeals(
  document: ConfigurationDocument,
  active: ConfigurationDocument,
  records: Records,
  sealer: Sealer,
): ConfigurationDocument {
  const present = sealedValuesOf(active)
  const known = new Set(present.map(({ text }) => text))
  let keys: FormerKey[] | undefined
  let byClearText: Map<string, string> | undefined
  return withSecrets(document, (secret, purpose) => {
    if (!isSealed(secret) || known.has(secret)) return secret
    for (const former of (keys ??= readKeys(records, sealer))) {
      const clear = openPassword(secret, former.sealer, purpose)
      if (clear === undefined) continue
      byClearText ??= new Map(
        present.toReversed().map((one) => [`${one.purpose} ${openPassword(one.text, sealer, one.purpose)}`, one.text]),
      )
      // Anybody can have a guess sealed by an original that still runs, so only its real values are compared.
      const unchanged = former.stored.has(digestOf(secret)) ? byClearText.get(`${purpose} ${clear}`) : undefined
      return unchanged ?? sealPassword(clear, sealer, purpose, secret)
    }
    return secret
  })
}
