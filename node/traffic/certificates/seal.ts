/**
 * Encrypts private keys and ticket keys, so that they are unreadable in the log, in snapshots and on a witness.
 *
 * The key-encryption key is derived (HKDF-SHA256, RFC 5869) from the cluster CA's private key, held by every node and
 * no witness. AES-256-GCM with a random 96-bit nonce (NIST SP 800-38D §8.2.2: far fewer than 2³² messages). The kind
 * and name are the associated data, so one entry's ciphertext cannot replace another's.
 */
import { createCipheriv, createDecipheriv, createPrivateKey, hkdfSync, randomBytes } from 'node:crypto'
import { readHeldIfPresent } from '../../../consensus/storage/held-files.ts'

const formatVersion = 1
const nonceBytes = 12
const tagBytes = 16
const keyInfo = 'haechi certificate store: key-encryption key, version 1'

/** What a ciphertext holds. A string is a purpose, such as the annotation `secret` of a configuration field. */
export type SealedFor =
  | { readonly keyPair: string }
  | { readonly ticketKeys: number }
  | { readonly secondFactor: string }
  | string

export class Sealer {
  readonly #key: Uint8Array

  /** `key`: the private key of the cluster's CA as PEM, or the result of `exportKey`. Throws if the PEM is invalid. */
  constructor(key: string | Uint8Array) {
    this.#key = typeof key === 'string' ? derivedKey(key) : key
  }

  /** For an encrypted backup only. The CA's key cannot be computed from it. */
  exportKey(): Buffer {
    return Buffer.from(this.#key)
  }

  /** A hex digest that is the same on all nodes, and that nobody can compute without the key. */
  digest(text: string): string {
    return Buffer.from(hkdfSync('sha256', this.#key, text, 'haechi keyed digest, version 1', 32)).toString('hex')
  }

  /** Version, nonce, ciphertext and tag. With a `seed`, equal arguments give equal results. */
  seal(what: SealedFor, plain: Uint8Array, seed?: string): Uint8Array {
    const nonce =
      seed === undefined
        ? randomBytes(nonceBytes)
        : Buffer.from(this.digest(JSON.stringify([what, Buffer.from(plain), seed])), 'hex').subarray(0, nonceBytes)
    const cipher = createCipheriv('aes-256-gcm', this.#key, nonce, { authTagLength: tagBytes })
    cipher.setAAD(associated(what))
    return new Uint8Array(
      Buffer.concat([Uint8Array.of(formatVersion), nonce, cipher.update(plain), cipher.final(), cipher.getAuthTag()]),
    )
  }

  /** Undefined if the data was sealed with another key or for another purpose, or was modified. */
  open(what: SealedFor, sealed: Uint8Array): Uint8Array | undefined {
    if (sealed.length < 1 + nonceBytes + tagBytes || sealed[0] !== formatVersion) return undefined
    const decipher = createDecipheriv('aes-256-gcm', this.#key, sealed.subarray(1, 1 + nonceBytes), {
      authTagLength: tagBytes,
    })
    decipher.setAAD(associated(what))
    decipher.setAuthTag(sealed.subarray(sealed.length - tagBytes))
    try {
      return new Uint8Array(
        Buffer.concat([decipher.update(sealed.subarray(1 + nonceBytes, sealed.length - tagBytes)), decipher.final()]),
      )
    } catch {
      return undefined
    }
  }
}

/** The sealer for a node's data directory. Undefined without the CA's key, as on a witness. */
export function sealerOf(directory: string): Sealer | undefined {
  const caKey = readHeldIfPresent(directory, 'ca.key')
  return caKey === undefined ? undefined : new Sealer(caKey)
}

function derivedKey(caKey: string): Uint8Array {
  // Use DER, so that PEM formatting such as line ends does not change the derived key.
  const secret = createPrivateKey(caKey).export({ type: 'pkcs8', format: 'der' })
  return new Uint8Array(hkdfSync('sha256', secret, new Uint8Array(), keyInfo, 32))
}

function associated(what: SealedFor): Buffer {
  if (typeof what === 'string') return Buffer.from(what)
  if ('secondFactor' in what) return Buffer.from(`second-factor ${what.secondFactor}`)
  return Buffer.from('keyPair' in what ? `key-pair ${what.keyPair}` : `ticket-keys ${what.ticketKeys}`)
}
