/**
 * Verifies a whole bundle without touching a slot. The file has a SquashFS, its dm-verity hash tree, a CMS signature
 * that contains the manifest, and the signature's length in 8 bytes. `rauc info` alone checks only the signature.
 */
import { X509Certificate } from 'node:crypto'
import { open, writeFile } from 'node:fs/promises'
import { applianceMessages } from '../../messages/en/appliance.ts'
import { inside, readDer, tags } from '../../node/base/x509/der.ts'
import type { Run } from './program.ts'
import { signedManifest } from './rauc.ts'
import { Refusal } from './refusal.ts'
import { isSignerOf } from './signing-authorities.ts'
import { fingerprintOf, hasFingerprint } from './signing-key.ts'
import { matchesHashTree } from './verity.ts'

/** The keyring that `rauc.service` reads at each installation. */
export const keyringFile = '/run/haechi-keyring.pem'

const blockBytes = 4096
const lengthBytes = 8
/** RAUC's own limit. */
const maxSignatureBytes = 64 * 1024
const firstContextTag = 0xa0

export interface VerifyOptions {
  readonly run: Run
  /** The fingerprint of the trusted key. */
  readonly fingerprint: string
  readonly authorities?: readonly X509Certificate[]
  /** Gets the bundle's certificate for that key, against which RAUC then checks the signature. */
  readonly keyring: string
}

/** Resolves with the bundle's version. Rejects with a `Refusal` that names the fault. */
export async function verifyBundle(path: string, options: VerifyOptions): Promise<string> {
  const { run, keyring } = options
  const { signature, payloadBytes } = await readSignature(path)
  await writeFile(keyring, trustedCertificate(signature, options).toString(), { mode: 0o600 })
  const { version, rootHash, salt, treeBytes } = await signedManifest(run, path, keyring)
  const hashOffset = payloadBytes - treeBytes
  const layout = ['--no-superblock', `--data-blocks=${hashOffset / blockBytes}`, `--salt=${salt}`]
  const isAligned = hashOffset > 0 && hashOffset % blockBytes === 0
  if (!isAligned || !(await matchesHashTree(run, { path, rootHash, hashOffset }, layout)))
    throw new Refusal('wrong-bundle', applianceMessages.damagedBundle())
  return version
}

async function readSignature(path: string): Promise<{ readonly signature: Buffer; readonly payloadBytes: number }> {
  const file = await open(path)
  const read = async (position: number, length: number): Promise<Buffer> =>
    (await file.read(Buffer.alloc(length), 0, length, Math.max(0, position))).buffer
  try {
    const { size } = await file.stat()
    if ((await read(0, 4)).toString('latin1') !== 'hsqs')
      throw new Refusal('wrong-bundle', applianceMessages.notARelease())
    const length = Number((await read(size - lengthBytes, lengthBytes)).readBigUInt64BE())
    const payloadBytes = size - lengthBytes - length
    if (length === 0 || length > maxSignatureBytes || payloadBytes <= 0)
      throw new Refusal('wrong-bundle', applianceMessages.truncatedBundle({ bytes: size }))
    return { signature: await read(payloadBytes, length), payloadBytes }
  } finally {
    await file.close()
  }
}

function trustedCertificate(signature: Buffer, { fingerprint, authorities = [] }: VerifyOptions): X509Certificate {
  const certificates = certificatesIn(signature)
  if (certificates.length === 0) throw new Refusal('wrong-bundle', applianceMessages.damagedBundle())
  const trusted = certificates.find(
    (certificate) => hasFingerprint(certificate, fingerprint) || isSignerOf(authorities, certificate),
  )
  if (trusted !== undefined) return trusted
  const signer = fingerprintOf(certificates.find(({ ca }) => !ca) ?? certificates[0]!)
  throw new Refusal('wrong-signature', applianceMessages.otherKey({ signer, trusted: fingerprint || '?' }))
}

/** The certificates of a SignedData (RFC 5652, section 5.1); none if one of them, or its key, is malformed. */
function certificatesIn(signature: Buffer): X509Certificate[] {
  const content = inside(readDer(signature)?.[0], tags.sequence)?.[1]
  const signedData = inside(inside(content, firstContextTag)?.[0], tags.sequence)
  try {
    const certificates = (inside(signedData?.[3], firstContextTag) ?? []).map(({ whole }) => new X509Certificate(whole))
    return certificates.filter(({ publicKey }) => publicKey.type === 'public')
  } catch {
    return []
  }
}
