/**
 * Compresses large Raft commands, which are stored as `{ level, deflated }`. The control process copies and encrypts a
 * log entry without yielding, and an entry of megabytes would block it for longer than a VIP lease lasts.
 */
import { inflateRawSync } from 'node:zlib'
import type { Fields } from './fields.ts'
import { FormatError } from './msgpack.ts'

/** The cluster command level (replication format version) from which commands may be compressed. */
export const compressionLevel = 6
const minBytes = 128 * 1024
/** The size limit of a command before compression, and so of one that is decompressed. */
const maxBytes = 16 * 1024 * 1024

export function shouldCompress(command: Uint8Array): boolean {
  return command.length >= minBytes && command.length <= maxBytes
}

/** Decompresses a command that is stored as `{ level, deflated }`. Throws `FormatError`. */
export function inflateCommand(envelope: Fields): Uint8Array {
  const deflated = envelope.bytes('deflated', maxBytes)
  try {
    // Copy into a Uint8Array: slices of a Buffer share its memory, and would keep the whole command alive.
    return new Uint8Array(inflateRawSync(deflated, { maxOutputLength: maxBytes }))
  } catch (error) {
    // Rethrow local failures such as lack of memory: skipping a valid command would make this node's state diverge.
    const { code = '' } = error as { readonly code?: string }
    if (!['Z_DATA_ERROR', 'Z_BUF_ERROR', 'ERR_BUFFER_TOO_LARGE'].includes(code)) throw error
    throw new FormatError('the compressed command is damaged or too large')
  }
}
