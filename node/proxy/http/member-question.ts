/**
 * Which member has answered? A node that tries a listener asks that with its request, in a field whose value only nodes of the cluster can
 * make (`memberQuestion` in ../../sessions/keys.ts); the answer then names pool and member. Nobody else is told, and no member gets the question.
 */
import { timingSafeEqual } from 'node:crypto'
import { ascii } from './message/bytes.ts'
import { fieldStride, type Head } from './message/head.ts'

const name = ascii('X-Haechi-Member: ')

/** Whether the head of a request asks, and may. @param expected empty: nobody may */
export function asksForMember(head: Head, buffer: Buffer, expected: Uint8Array): boolean {
  const start = head.fields[head.question * fieldStride + 2]!
  const end = head.fields[head.question * fieldStride + 3]!
  return (
    expected.length > 0 && end - start === expected.length && timingSafeEqual(buffer.subarray(start, end), expected)
  )
}

/** Adds the answer to a written head, `[0, length)` of the target. @returns the new length */
export function nameMember(target: Buffer, length: number, pool: string, member: string): number {
  const line = Buffer.concat([name, ascii(`${pool}/${member}\r\n\r\n`)])
  return length - 2 + line.copy(target, length - 2)
}
