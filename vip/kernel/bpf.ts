/** What the filters of this folder are written with: classic BPF, as packet(7) takes it. Pure. */
import ipaddr from 'ipaddr.js'
import type { BpfInstruction } from './syscalls.ts'

export const loadWord = 0x20
export const loadHalf = 0x28
export const loadByte = 0x30
export const jumpIfEqual = 0x15
export const give = 0x06

/** Where the packet begins in a frame, bytes. */
export const ethernet = 14

/** Four bytes of an address. */
export const wordAt = (address: string, at: number): number =>
  Buffer.from(ipaddr.parse(address).toByteArray()).readUInt32BE(at)
/** Passes the first `bytes` of frames whose word that was loaded last is one of these; others go on. */
export const passIfOneOf = (words: readonly number[], bytes: number): BpfInstruction[] =>
  words.flatMap((word): BpfInstruction[] => [
    [jumpIfEqual, 0, 1, word],
    [give, 0, 0, bytes],
  ])
/** The same, and drops the others. */
export const oneOf = (words: readonly number[], bytes: number): BpfInstruction[] => [
  ...passIfOneOf(words, bytes),
  [give, 0, 0, 0],
]
