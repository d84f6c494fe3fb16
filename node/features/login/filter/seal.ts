/** Cookie values that only the cluster can read or make: AES-256-GCM over a time and a content, in base64url. */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import { nameEnd } from '../../../traffic/proxy/route/matcher.ts'
import { withoutPort } from '../../../traffic/proxy/route/request-scope.ts'

const ivBytes = 12
const tagBytes = 16
const timeBytes = 6

/** Where a value is valid: under one cookie name, on one host. Like cookies themselves, it ignores the port. */
export interface Scope {
  readonly name: string
  readonly host: string
}

export interface Unsealed {
  readonly sealedEpochMs: number
  readonly content: Buffer
}

/** The host name that the browser asked for, in lower case, without port and trailing dot. */
export function hostOf({ buffer, hostStart, hostEnd, originalHost }: Head): string {
  if (originalHost !== undefined) return withoutPort(originalHost)
  return buffer.toString('latin1', hostStart, nameEnd(buffer, hostStart, hostEnd)).toLowerCase()
}

const scopeBytes = ({ name, host }: Scope): Buffer => Buffer.from(`${name} ${host}`, 'latin1')

export function seal(key: Uint8Array, scope: Scope, content: string | Buffer, nowEpochMs: number): string {
  const iv = randomBytes(ivBytes)
  const cipher = createCipheriv('aes-256-gcm', key, iv).setAAD(scopeBytes(scope))
  const time = Buffer.alloc(timeBytes)
  time.writeUIntBE(nowEpochMs, 0, timeBytes)
  const parts = [iv, cipher.update(time), cipher.update(Buffer.from(content)), cipher.final(), cipher.getAuthTag()]
  return Buffer.concat(parts).toString('base64url')
}

/** @returns undefined: the value was changed, or sealed with another key or scope */
export function unseal(key: Uint8Array, scope: Scope, value: string): Unsealed | undefined {
  const bytes = Buffer.from(value, 'base64url')
  // The decoder skips foreign characters, and each spelling of a session would take a place in the cache.
  if (bytes.length < ivBytes + timeBytes + tagBytes || bytes.toString('base64url') !== value) return undefined
  const decipher = createDecipheriv('aes-256-gcm', key, bytes.subarray(0, ivBytes), { authTagLength: tagBytes })
  decipher.setAAD(scopeBytes(scope)).setAuthTag(bytes.subarray(-tagBytes))
  const clear = decipher.update(bytes.subarray(ivBytes, -tagBytes))
  try {
    decipher.final()
  } catch {
    return undefined
  }
  return { sealedEpochMs: clear.readUIntBE(0, timeBytes), content: clear.subarray(timeBytes) }
}
