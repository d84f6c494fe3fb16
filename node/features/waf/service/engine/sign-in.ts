/**
 * Replaces two harmless values of a sign-in that the rules take for attacks. A review cannot allow them: their senders
 * are anonymous, and `freeText` would open the field to everything. The member gets the request unchanged.
 */
import type { Transaction } from '../library/library.ts'
import { maskBody, percentDecoded } from './free-text.ts'

/** Google's callback names this scope, and rule 930120 finds the file `.profile` in it. */
const profileScope = /(?<=www\.googleapis\.com(?:\/|%2F)auth(?:\/|%2F)userinfo)\.(?=profile(?:$|[&+]|%20))/gi

const maxFormBytes = 16 * 1024
const maxPasswordLength = 256
const passwordField = /(?:[^a-z]pass\d?|(?:passw(?:or)?d|pwd)(?:[_-]?(?:\d|confirm(?:ation)?|again|repeat))?)\]?$/i
/**
 * Rule 942100 takes `#` for an SQL comment, as in `word!@#`. Without a quote, backslash, space, slash, bracket or
 * separator, the text cannot leave a string. It may end with the rest of the keyboard's top row.
 */
const plainPassword = /^[\w.,:@$!*^=?~-]*#[\w.,:@$!#*^=?~-]*(?:%\^?&?\*?\(?\)?)?$/

const isPlainPassword = (target: string, value: string): boolean =>
  value.length <= maxPasswordLength && passwordField.test(target) && plainPassword.test(percentDecoded(value))

export function withoutSignInValues(transaction: Transaction): Transaction {
  const { target, headers, body } = transaction
  const hasScope = target.includes('userinfo.profile')
  const hasNumberSign = body.length > 0 && body.length <= maxFormBytes && (body.includes('%23') || body.includes('#'))
  if (!hasScope && !hasNumberSign) return transaction
  const types = headers.filter(([name]) => name === 'content-type')
  return {
    ...transaction,
    target: target.replace(profileScope, '-'),
    body:
      hasNumberSign && types.length === 1
        ? Buffer.from(maskBody(body.toString('latin1'), types[0]![1], isPlainPassword), 'latin1')
        : body,
  }
}
