/** Verifies the signatures of revocation lists and OCSP responses (RFC 3279, RFC 4055, RFC 5758, RFC 8410). */
import { constants, createPublicKey, verify, type KeyObject } from 'node:crypto'
import { hexOf, inside, readDer, tags, writeDer, type DerValue } from './der.ts'

/** The three parts with which every signed X.509 structure begins. */
export interface Signed {
  readonly data: DerValue
  /** AlgorithmIdentifier. */
  readonly algorithm: DerValue
  /** BIT STRING. */
  readonly signature: DerValue
}

/** Hash algorithms, by the hexadecimal content of their OID. */
const hashes: Readonly<Record<string, string>> = {
  '2b0e03021a': 'sha1',
  '608648016503040204': 'sha224',
  '608648016503040201': 'sha256',
  '608648016503040202': 'sha384',
  '608648016503040203': 'sha512',
}

/** Key type and hash of each signature algorithm. EdDSA has its hash built in. */
const algorithms: Readonly<Record<string, readonly [keyType: string, hash: string | null]>> = {
  '2a864886f70d010105': ['rsa', 'sha1'],
  '2a864886f70d01010e': ['rsa', 'sha224'],
  '2a864886f70d01010b': ['rsa', 'sha256'],
  '2a864886f70d01010c': ['rsa', 'sha384'],
  '2a864886f70d01010d': ['rsa', 'sha512'],
  '2a8648ce3d0401': ['ec', 'sha1'],
  '2a8648ce3d040301': ['ec', 'sha224'],
  '2a8648ce3d040302': ['ec', 'sha256'],
  '2a8648ce3d040303': ['ec', 'sha384'],
  '2a8648ce3d040304': ['ec', 'sha512'],
  '2b6570': ['ed25519', null],
  '2b6571': ['ed448', null],
}
const oidRsaPss = '2a864886f70d01010a'

/** Node's name of the hash in an AlgorithmIdentifier; undefined for an unsupported one. */
export function hashOf(algorithm: DerValue | undefined): string | undefined {
  return hashes[oidOf(algorithm)]
}

/** Whether `isSignedWith` knows this signature algorithm. */
export function isSupported(algorithm: DerValue): boolean {
  return oidOf(algorithm) === oidRsaPss ? pssHashOf(algorithm) !== undefined : oidOf(algorithm) in algorithms
}

/** Whether `key` made the signature. Never throws: a key of another type did not make it. */
export function isSignedWith({ data, algorithm, signature }: Signed, key: KeyObject): boolean {
  // The first byte of a BIT STRING counts its unused bits.
  const bytes = signature.content.subarray(1)
  try {
    if (oidOf(algorithm) === oidRsaPss) {
      const hash = pssHashOf(algorithm)
      if (hash === undefined || key.asymmetricKeyType?.startsWith('rsa') !== true) return false
      return verify(hash, data.whole, pssKey(key, algorithm), bytes)
    }
    const [keyType, hash] = algorithms[oidOf(algorithm)] ?? []
    return hash !== undefined && key.asymmetricKeyType === keyType && verify(hash, data.whole, key, bytes)
  } catch {
    return false
  }
}

function oidOf(algorithm: DerValue | undefined): string {
  const oid = inside(algorithm, tags.sequence)?.[0]
  return oid?.tag === tags.oid ? hexOf(oid) : ''
}

/** Field [0] of RSASSA-PSS-params, SHA-1 by default (RFC 4055 §3.1). */
function pssHashOf(algorithm: DerValue): string | undefined {
  const parameters = inside(inside(algorithm, tags.sequence)?.[1], tags.sequence)
  if (parameters === undefined) return undefined
  return parameters[0]?.tag === 0xa0 ? hashOf(inside(parameters[0], 0xa0)?.[0]) : 'sha1'
}

/** `verify` has no option for the hash of the mask, so the signature's parameters are attached to the key. */
function pssKey(key: KeyObject, algorithm: DerValue): { key: KeyObject; padding: number; saltLength: number } {
  const bits = inside(readDer(key.export({ type: 'spki', format: 'der' }))?.[0], tags.sequence)![1]!
  const restricted = createPublicKey({
    key: writeDer(tags.sequence, algorithm.whole, bits.whole),
    type: 'spki',
    format: 'der',
  })
  const { saltLength = 20 } = restricted.asymmetricKeyDetails ?? {}
  return { key: restricted, padding: constants.RSA_PKCS1_PSS_PADDING, saltLength }
}
