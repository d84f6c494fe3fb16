/** Building blocks for classic BPF filters on packet sockets (packet(7)). */
import { bytesOf } from './parsed-addresses.ts'
import type { BpfInstruction } from './syscalls.ts'

export const loadWord = 0x20
export const loadHalf = 0x28
export const loadByte = 0x30
export const jumpIfEqual = 0x15
const jumpIfGreater = 0x25
const jumpIfAtLeast = 0x35
export const ret = 0x06 // BPF_RET: passes that many bytes of the frame; 0 drops it.

/** The length of the Ethernet header, and so the offset of the packet in a frame. */
export const ethernet = 14

/** Reads the four bytes at offset `at` of an IP address as a big-endian number, as a BPF filter loads them. */
export const wordAt = (address: string, at: number): number => bytesOf(address).readUInt32BE(at)

/** Keeps a filter fast, and within the kernel's limits on its length and memory. */
const maxRanges = 128

/** Covers the words with at most `maxRanges` ranges, by leaving out only the widest gaps between them. */
function rangesOf(words: readonly number[]): (readonly [first: number, last: number])[] {
  if (words.length === 0) return []
  const sorted = Uint32Array.from(words).sort()
  const gapBefore = (at: number): number => sorted[at]! - sorted[at - 1]!
  const gaps = [...sorted.keys()].filter((at) => at > 0 && gapBefore(at) > 1)
  const widest = gaps.sort((a, b) => gapBefore(b) - gapBefore(a)).slice(0, maxRanges - 1)
  const starts = [0, ...widest.sort((a, b) => a - b)]
  return starts.map((at, index) => [sorted[at]!, sorted[(starts[index + 1] ?? sorted.length) - 1]!])
}

/**
 * Passes the first `bytes` of a frame if the last loaded word is one of `words`. Otherwise the program continues. With
 * many scattered words, some values between them pass too, so the reader must check each frame.
 */
export const passIfOneOf = (words: readonly number[], bytes: number): BpfInstruction[] =>
  rangesOf(words).flatMap(([first, last]): BpfInstruction[] =>
    first === last
      ? [
          [jumpIfEqual, 0, 1, first],
          [ret, 0, 0, bytes],
        ]
      : [
          [jumpIfAtLeast, 0, 2, first],
          [jumpIfGreater, 1, 0, last],
          [ret, 0, 0, bytes],
        ],
  )
/** Like `passIfOneOf`, but drops all other frames. */
export const oneOf = (words: readonly number[], bytes: number): BpfInstruction[] => [
  ...passIfOneOf(words, bytes),
  [ret, 0, 0, 0],
]
