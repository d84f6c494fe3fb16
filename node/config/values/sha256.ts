/** Hashes of documents and audit entries. They are stored and compared between releases. */
import { createHash } from 'node:crypto'

/** SHA-256 as 64 lower-case hex digits. A string is hashed as UTF-8. */
export function sha256Hex(data: Uint8Array | string): string {
  return createHash('sha256').update(data).digest('hex')
}
