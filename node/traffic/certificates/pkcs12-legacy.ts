/**
 * Decrypts a PKCS#12 file with node-forge, if it has a cipher that Node lacks (RC2, DES), or needs its passphrase in two
 * encodings, as some files of OpenSSL 1.0 do. Forge's own reader cannot do the latter.
 */
import { createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto'
import forge from 'node-forge'
import {
  bagsOf,
  child,
  octetsOf,
  oidOf,
  parseBer,
  type Asn1,
  type Encrypted,
  type Pkcs12Structure,
} from './pkcs12-structure.ts'

export interface Pkcs12Contents {
  readonly certificates: X509Certificate[]
  readonly keys: readonly KeyObject[]
}

export interface Passphrase {
  /** For the ciphers of PKCS#12, which encode it as UTF-16 (RFC 7292 appendix B.1). */
  readonly text: string
  /** For PBES2 (RFC 8018). */
  readonly bytes: Buffer
}

export class WrongPassphrase extends Error {}

/** Missing from forge's type declarations. */
interface PasswordEncryption {
  getCipher(oid: string, parameters: Asn1, password: string): forge.cipher.BlockCipher
}
const { pbe } = forge.pki as unknown as { readonly pbe: PasswordEncryption }

/** Does not check the MAC: Node does that before it reaches a cipher. */
export function decryptLegacy({ plainSafes, encryptedSafes }: Pkcs12Structure, passphrase: Passphrase): Pkcs12Contents {
  const safes = [...encryptedSafes.map((safe) => bagsOf(decrypt(safe, passphrase))), ...plainSafes]
  return {
    certificates: safes.flatMap(({ certificates }) => certificates).map((der) => new X509Certificate(der)),
    keys: safes
      .flatMap(({ keys, encryptedKeys }) => [...keys, ...encryptedKeys.map((key) => decrypt(key, passphrase))])
      .map((key) => createPrivateKey({ key, type: 'pkcs8', format: 'der' })),
  }
}

function decrypt({ algorithm, data }: Encrypted, { text, bytes }: Passphrase): Buffer {
  const oid = oidOf(child(algorithm, 0))
  const password = oid === forge.pki.oids['pkcs5PBES2'] ? bytes.toString('binary') : text
  const cipher = pbe.getCipher(oid, child(algorithm, 1), password)
  cipher.update(forge.util.createBuffer(octetsOf(data).toString('binary')))
  if (!cipher.finish()) throw new WrongPassphrase()
  const plain = Buffer.from(cipher.output.getBytes(), 'binary')
  // A wrong key can yield valid padding by chance.
  if (plain.length > 0 && parseBer(plain)?.type !== forge.asn1.Type.SEQUENCE) throw new WrongPassphrase()
  return plain
}
