/** Tells a request that tries credentials from one that only asks for the challenge. */
import { ascii, equalsIgnoreCase } from './bytes.ts'
import type { Head } from './head.ts'

const authorization = ascii('authorization')
const basic = ascii('basic ')
/** How base64 ends if the last byte is a colon. */
const colonEndings = ['6', 'o=', 'og=='].map(ascii)

/** Whether `Authorization` is a Basic user name without a password. git sends that first if the URL has a user name. */
export function hasOnlyUserName(head: Head): boolean {
  const field = head.find(authorization)
  if (field < 0 || head.find(authorization, field + 1) >= 0) return false
  const { buffer } = head
  const start = head.valueStart(field) + basic.length
  const end = head.valueEnd(field)
  if (start >= end || !equalsIgnoreCase(buffer, start - basic.length, start, basic)) return false
  for (const ending of colonEndings) {
    if (!equalsIgnoreCase(buffer, end - ending.length, end, ending)) continue
    const text = buffer.toString('latin1', start, end)
    const decoded = Buffer.from(text, 'base64')
    return decoded.indexOf(':') === decoded.length - 1 && decoded.toString('base64') === text
  }
  return false
}

/** Whether `Authorization` has a password or a token. */
export function hasCredentials(head: Head): boolean {
  return head.find(authorization) >= 0 && !hasOnlyUserName(head)
}
