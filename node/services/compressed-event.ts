/** Holds events compressed. Those of one store repeat most of their text, so its first ones serve as a dictionary. */
import { deflateRawSync, inflateRawSync } from 'node:zlib'
import type { StoredEvent } from './event-store.ts'

export type WireEvent = readonly [id: string, time: number, kind: string, client: string, json: string]

const dictionaryBytes = 4096
/** A small window and small buffers, because each event sets up a stream of its own. */
const streamOptions = { windowBits: 13, memLevel: 4, chunkSize: 2048 } as const

export class CompressedEvent implements StoredEvent {
  readonly id: string
  readonly time: number
  readonly kind: string
  readonly client: string
  readonly characters: number
  /** Counts the events that this node has stored. */
  readonly number: number
  readonly isOwn: boolean
  readonly #dictionary: Buffer | undefined
  /** The JSON, or its compressed bytes as latin1, which has less overhead than a buffer. */
  readonly #content: string

  /** @param dictionary undefined: the event stays uncompressed */
  constructor([id, time, kind, client, json]: WireEvent, number: number, isOwn: boolean, dictionary?: Buffer) {
    // The strings of a received event are slices, which would keep its whole batch in memory.
    const copies = structuredClone({ id, kind, client })
    this.id = copies.id
    this.kind = copies.kind
    this.client = copies.client
    this.number = number
    this.isOwn = isOwn
    this.time = time
    this.characters = json.length
    this.#dictionary = dictionary
    this.#content = dictionary ? deflateRawSync(json, { ...streamOptions, dictionary }).toString('latin1') : json
  }

  get json(): string {
    if (this.#dictionary === undefined) return this.#content
    const options = { ...streamOptions, dictionary: this.#dictionary }
    return inflateRawSync(Buffer.from(this.#content, 'latin1'), options).toString()
  }
}

/** Adds a text to a dictionary, unless that is full. */
export function withSample(dictionary: Buffer, text: string): Buffer {
  if (dictionary.length === dictionaryBytes) return dictionary
  const sample = Buffer.from(text)
  return Buffer.concat([dictionary, sample], Math.min(dictionaryBytes, dictionary.length + sample.length))
}
