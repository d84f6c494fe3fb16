/** Reads the certificates and the key of a PKCS#12 file (RFC 7292). */
import crypto, { type KeyObject, type X509Certificate } from 'node:crypto'
import { certificatesMessages } from '../../../messages/en/certificates.ts'
import { MessageError } from '../../../messages/message.ts'
import { maxIterations, reasonOf, Refused, roundsOf, type Parts } from './parts.ts'
import { decryptLegacy, WrongPassphrase, type Passphrase, type Pkcs12Contents } from './pkcs12-legacy.ts'
import { structureOf, toDer, type Pkcs12Structure } from './pkcs12-structure.ts'

/** Missing from Node's type declarations. */
const { parsePKCS12 } = crypto as unknown as {
  readonly parsePKCS12: (
    file: Buffer,
    options: { passphrase: Buffer },
  ) => { privateKey: KeyObject | null; certificate: X509Certificate | null; additionalCertificates: X509Certificate[] }
}

const field = '/pkcs12'

/** Without a MAC, a wrong passphrase shows as bad padding, or by chance as contents that are not ASN.1. */
const decryptionFailures = /^ERR_OSSL_(BAD_DECRYPT$|ASN1_)/

interface Encoding extends Passphrase {
  /** Node takes one value for the MAC and all ciphers. If it is not `bytes`, Node cannot decrypt PBES2. */
  readonly forNode: Buffer
}

/** @throws Refused */
export function readPkcs12(file: Buffer, passphrase: string): Parts {
  try {
    const structure = structureOf(file)
    if (structure === undefined) throw new Refused(field, certificatesMessages.notPkcs12())
    checkLimits(structure)
    const { certificates, keys } = open(file, structure, passphrase)
    if (certificates.length === 0) throw new Refused(field, certificatesMessages.noCertificate())
    if (keys.length !== 1) throw new Refused(field, certificatesMessages.keyCount({ found: keys.length }))
    return { certificates, key: keys[0]!, field, keyField: field }
  } catch (error) {
    if (error instanceof Refused) throw error
    const reason = error instanceof MessageError ? error.coded : reasonOf(error)
    throw new Refused(field, certificatesMessages.readFailed({ reason }))
  }
}

/** OpenSSL ignores all keys but the first, and its key derivation cannot be interrupted. */
function checkLimits({ mac, plainSafes, encryptedSafes }: Pkcs12Structure): void {
  const found = plainSafes.reduce((sum, { keys, encryptedKeys }) => sum + keys.length + encryptedKeys.length, 0)
  if (found > 1) throw new Refused(field, certificatesMessages.keyCount({ found }))
  const encrypted = [...encryptedSafes, ...plainSafes.flatMap(({ encryptedKeys }) => encryptedKeys)]
  const derivations = [...(mac === undefined ? [] : [mac]), ...encrypted.map(({ algorithm }) => algorithm)]
  const rounds = derivations.reduce((sum, parameters) => sum + roundsOf(toDer(parameters)), 0)
  if (rounds > maxIterations) throw new Refused(field, certificatesMessages.tooManyRounds({ max: maxIterations }))
}

function open(file: Buffer, structure: Pkcs12Structure, text: string): Pkcs12Contents {
  for (const passphrase of encodingsOf(text)) {
    try {
      return decrypt(file, structure, passphrase)
    } catch (error) {
      if (!(error instanceof WrongPassphrase)) throw error
    }
  }
  throw new Refused('/passphrase', certificatesMessages.wrongPkcs12Passphrase())
}

/** The standard encoding, then that of OpenSSL before 1.1.0, then Latin-1 as forge writes it. */
function encodingsOf(text: string): Encoding[] {
  // No passphrase has a NUL, and Node's error for one would quote it.
  if (text.includes('\0')) return []
  const bytes = Buffer.from(text)
  const widened = bytes.toString('latin1')
  if (widened === text) return [{ text, bytes, forNode: bytes }]
  const latin1 = Buffer.from(text, 'latin1')
  return [
    { text, bytes, forNode: bytes },
    { text: widened, bytes, forNode: Buffer.from(widened) },
    ...(latin1.toString('latin1') === text ? [{ text, bytes: latin1, forNode: latin1 }] : []),
  ]
}

function decrypt(file: Buffer, structure: Pkcs12Structure, passphrase: Encoding): Pkcs12Contents {
  try {
    const { privateKey, certificate, additionalCertificates } = parsePKCS12(file, { passphrase: passphrase.forNode })
    return {
      certificates: certificate === null ? additionalCertificates : [certificate, ...additionalCertificates],
      keys: privateKey === null ? [] : [privateKey],
    }
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException
    if (code === 'ERR_CRYPTO_UNSUPPORTED_OPERATION') return decryptLegacy(structure, passphrase)
    if (code === 'ERR_OSSL_PKCS12_MAC_VERIFY_FAILURE') throw new WrongPassphrase()
    if (!decryptionFailures.test(code)) throw error
    // The MAC has matched, so the passphrase is right, and only its encoding for PBES2 is not.
    if (structure.mac !== undefined && passphrase.forNode !== passphrase.bytes)
      return decryptLegacy(structure, passphrase)
    throw new WrongPassphrase()
  }
}
