/**
 * Reference ids of refusals. An id is one AES block in hexadecimal: clients learn nothing from it and cannot make one up,
 * while every node can read the time, the node and the cause from it without a record.
 */
import { createCipheriv, createDecipheriv, hash, randomInt, type Cipheriv } from 'node:crypto'
import { errorCodes, type ErrorCode } from '../shared/error-codes.ts'
import { memberResponse } from './refusal-record.ts'

const algorithm = 'aes-256-ecb'
const blockBytes = 16
/** Offsets in the block. Its last two bytes are zero, which detects a mistyped or foreign id. */
const At = { second: 0, node: 4, code: 6, status: 7, serial: 9, zero: 14 } as const
/** In the place of an error code. */
const memberResponseByte = 255
const serialBytes = 5
const serials = 2 ** (8 * serialBytes)
/** A call of the cipher costs far more than a block, so a flood gets its ids in batches. */
const batchSize = 64

export interface ReferenceFacts {
  /** Milliseconds since the epoch, rounded down to the second. */
  readonly time: number
  readonly nodeTag: number
  readonly code: ErrorCode | '' | typeof memberResponse
  readonly status: number
}

/** What an id holds of a node's name. */
export function nodeTagOf(nodeId: string): number {
  return hash('sha256', nodeId, 'buffer').readUInt16BE(0)
}

/** Makes the ids that have the same facts. */
export class ReferenceSeries {
  readonly #cipher: Cipheriv
  readonly #block = Buffer.alloc(blockBytes)
  /** Starts at random, so that workers need not coordinate. */
  #serial = randomInt(serials)
  #batch = Buffer.alloc(0)
  #at = 0

  /** @param key 32 bytes */
  constructor(key: Uint8Array, { time, nodeTag, code, status }: ReferenceFacts) {
    this.#cipher = createCipheriv(algorithm, key, null)
    this.#block.writeUInt32BE((time / 1000) >>> 0, At.second)
    this.#block.writeUInt16BE(nodeTag, At.node)
    this.#block[At.code] = code === '' ? 0 : code === memberResponse ? memberResponseByte : errorCodes.indexOf(code) + 1
    this.#block.writeUInt16BE(status, At.status)
  }

  /** A new id, as ASCII. */
  next(): Buffer {
    if (this.#at === this.#batch.length) this.#refill()
    return this.#batch.subarray(this.#at, (this.#at += 2 * blockBytes))
  }

  #refill(): void {
    const blocks = Buffer.allocUnsafe(batchSize * blockBytes).fill(this.#block)
    for (let at = 0; at < blocks.length; at += blockBytes)
      blocks.writeUIntBE(this.#serial++ % serials, at + At.serial, serialBytes)
    this.#batch = Buffer.from(this.#cipher.update(blocks).toString('hex'), 'latin1')
    this.#at = 0
  }
}

/** @returns undefined: the id was not made with this key */
export function readReference(key: Uint8Array, id: string): ReferenceFacts | undefined {
  if (!/^[0-9a-f]{32}$/.test(id)) return undefined
  const block = createDecipheriv(algorithm, key, null).setAutoPadding(false).update(id, 'hex')
  const status = block.readUInt16BE(At.status)
  const byte = block[At.code]!
  const code = byte === 0 ? '' : byte === memberResponseByte ? memberResponse : errorCodes[byte - 1]
  if (block.readUInt16BE(At.zero) !== 0 || status < 200 || status > 599 || code === undefined) return undefined
  return { time: block.readUInt32BE(At.second) * 1000, nodeTag: block.readUInt16BE(At.node), code, status }
}
