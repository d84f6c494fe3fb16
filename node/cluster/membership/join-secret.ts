/**
 * Joining by a shared secret, instead of a one-time token carried between machines. The secret is never sent. The
 * joining machine proves that it has it; the node responds with a one-time token, sealed so that only a holder of the
 * secret can read it, and bound to this request's nonce, name and role.
 *
 *     joins  → node   name, role, nonce, HMAC(name, role, nonce)
 *     node   → joins  AES-256-GCM(token; name, role, nonce)
 *
 * An attacker in the middle can learn or change nothing, and gains nothing by a replay. The token pins the cluster's
 * CA, so the rest is as with any token. All keys are derived (HKDF-SHA256, RFC 5869) from the secret, which needs 128
 * random bits: a captured request would otherwise allow offline guessing.
 */
import { createCipheriv, createDecipheriv, createHmac, hkdfSync, randomBytes, timingSafeEqual } from 'node:crypto'
import { join } from 'node:path'
import { replaceFile } from '../../../consensus/storage/durable-file.ts'
import { disk, waitingDisk } from '../../base/disk/disk.ts'

export type JoinRole = 'node' | 'witness'

/** The request of a joining machine. */
export interface SecretRequest {
  readonly name: string
  readonly role: JoinRole
  /** 32 random bytes, base64url. */
  readonly nonce: string
  /** Proof that the sender has the secret, base64url. */
  readonly proof: string
}

const ivBytes = 12
const tagBytes = 16

/** Derives the stored key. It suffices for join requests, but not for any other use that the secret may have. */
export function joinKey(secret: string): Buffer {
  return derive(Buffer.from(secret), '', 'haechi join by secret, version 1')
}

export function makeSecretRequest(
  key: Uint8Array,
  name: string,
  role: JoinRole,
  nonce = randomBytes(32).toString('base64url'),
): SecretRequest {
  return { name, role, nonce, proof: proofOf(key, { name, role, nonce }).toString('base64url') }
}

/** Whether the request proves that its sender has the secret. */
export function hasSecret(key: Uint8Array, request: SecretRequest): boolean {
  const given = Buffer.from(request.proof, 'base64url')
  const right = proofOf(key, request)
  return given.length === right.length && timingSafeEqual(given, right)
}

/** The secret in the token for a request. Deterministic, so that a lost response can be requested again. */
export function tokenSecretFor(key: Uint8Array, request: SecretRequest): string {
  return derive(key, request.nonce, `token ${bound(request)}`).toString('base64url')
}

export function sealToken(key: Uint8Array, request: SecretRequest, token: string): string {
  const iv = randomBytes(ivBytes)
  const cipher = createCipheriv('aes-256-gcm', derive(key, request.nonce, 'seal'), iv, { authTagLength: tagBytes })
  cipher.setAAD(Buffer.from(bound(request)))
  return Buffer.concat([iv, cipher.update(token, 'utf8'), cipher.final(), cipher.getAuthTag()]).toString('base64url')
}

/** Undefined when it was sealed with another secret, for another request, or has been changed. */
export function openToken(key: Uint8Array, request: SecretRequest, sealed: string): string | undefined {
  const bytes = Buffer.from(sealed, 'base64url')
  if (bytes.length <= ivBytes + tagBytes) return undefined
  const decipher = createDecipheriv('aes-256-gcm', derive(key, request.nonce, 'seal'), bytes.subarray(0, ivBytes), {
    authTagLength: tagBytes,
  })
  decipher.setAAD(Buffer.from(bound(request)))
  decipher.setAuthTag(bytes.subarray(bytes.length - tagBytes))
  try {
    return Buffer.concat([
      decipher.update(bytes.subarray(ivBytes, bytes.length - tagBytes)),
      decipher.final(),
    ]).toString('utf8')
  } catch {
    return undefined
  }
}

// The key file of the bootstrap node

const fileName = 'join-secret.json'
/** The audit action that enables joining by the secret. */
export const joinSecretBegins = 'join-secret.begin'

/** Stores the key in the data directory of a node that is about to bootstrap a cluster. */
export async function keepJoinKey(directory: string, secret: string, clusterId: string): Promise<void> {
  await waitingDisk.mkdir(directory, { recursive: true, mode: 0o700 })
  await waitingDisk.run(directory, () =>
    replaceFile(
      directory,
      fileName,
      `${JSON.stringify({ clusterId, key: joinKey(secret).toString('base64url') })}\n`,
      0o600,
    ),
  )
}

/** Undefined on all other nodes, and for a key left by a former cluster, whose secret must not admit to this one. */
export async function keptJoinKey(directory: string, clusterId: string): Promise<Buffer | undefined> {
  return (await readKept(directory, fileName, clusterId))?.key
}

export function forgetJoinKey(directory: string): Promise<void> {
  return disk.rm(join(directory, fileName), { force: true })
}

// Invitations: secrets for machines that are set up by hand

const invitationFile = 'join-invitation.json'
/** Action of the audit entry. */
export const joinSecretInvites = 'join-secret.invite'
/** An alphabet without easily confused characters. */
const letters = 'abcdefghijkmnpqrstuvwxyz23456789'

/** A key that this node created, with its validity period in epoch milliseconds. */
export interface Invitation {
  readonly key: Buffer
  readonly madeEpochMs: number
  readonly untilEpochMs: number
}

/** Short enough to be typed at a machine's screen: 130 random bits, such as `k4t9m-…`. */
export function makeTypedSecret(): string {
  const text = Array.from(randomBytes(26), (byte) => letters[byte % letters.length]).join('')
  return text.replace(/(.{5})(?=.)/g, '$1-')
}

/** Stores the key of a new invitation, replacing the previous one. */
export async function keepInvitation(
  directory: string,
  secret: string,
  clusterId: string,
  times: Omit<Invitation, 'key'>,
): Promise<void> {
  await disk.run(directory, () =>
    replaceFile(
      directory,
      invitationFile,
      `${JSON.stringify({ clusterId, key: joinKey(secret).toString('base64url'), ...times })}\n`,
      0o600,
    ),
  )
}

export async function keptInvitation(directory: string, clusterId: string): Promise<Invitation | undefined> {
  const kept = await readKept<{ readonly madeEpochMs: number; readonly untilEpochMs: number }>(
    directory,
    invitationFile,
    clusterId,
  )
  return kept === undefined
    ? undefined
    : { key: kept.key, madeEpochMs: kept.madeEpochMs, untilEpochMs: kept.untilEpochMs }
}

export function forgetInvitation(directory: string): Promise<void> {
  return disk.rm(join(directory, invitationFile), { force: true })
}

async function readKept<T>(
  directory: string,
  name: string,
  clusterId: string,
): Promise<(T & { readonly key: Buffer }) | undefined> {
  try {
    const kept = JSON.parse(await disk.readFile(join(directory, name), 'utf8')) as T & {
      clusterId: string
      key: string
    }
    return kept.clusterId === clusterId ? { ...kept, key: Buffer.from(kept.key, 'base64url') } : undefined
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}

/** Encodes a request unambiguously: no field can contain the quotation marks that separate them. */
function bound({ name, role, nonce }: Omit<SecretRequest, 'proof'>): string {
  return JSON.stringify([name, role, nonce])
}

function proofOf(key: Uint8Array, request: Omit<SecretRequest, 'proof'>): Buffer {
  return createHmac('sha256', derive(key, '', 'proof'))
    .update(bound(request))
    .digest()
}

function derive(key: Uint8Array, salt: string, info: string): Buffer {
  return Buffer.from(hkdfSync('sha256', key, salt, info, 32))
}
