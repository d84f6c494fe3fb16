/** Text fields that hold a secret. `purpose` is the annotation `secret`. */
import Type, { type TString } from 'typebox'
import { configMessages } from '../../../../messages/en/config.ts'
import { annotated } from './parts.ts'

// Each pattern accepts the secret as typed, or as sealed by the API.
const shortPattern = '^([ -~]{1,200}|sealed:[A-Za-z0-9_-]{40,310})$'
const longPattern = '^([^\\x00-\\x1f\\x7f]{1,512}|sealed:[A-Za-z0-9_-]{40,2200})$'
const headerPattern = '^([!-~]([ -~]{0,4094}[!-~])?|sealed:[A-Za-z0-9_-]{40,5500})$'

export const secretPatternText = {
  [headerPattern]: configMessages.secretHeaderValue(),
  [shortPattern]: configMessages.alarmSecret(),
  [longPattern]: configMessages.secretText(),
}

/** A secret with its own pattern. The pattern and `maxLength` must allow the sealed form too. */
export function CustomSecret(purpose: string, pattern: string, maxLength: number, text: string): TString {
  const description = `${text} Write-only: the API stores and returns it encrypted, and accepts the encrypted value as input.`
  return annotated(Type.String({ pattern, maxLength, description }), { secret: purpose })
}

/** Up to 200 printable ASCII characters. */
export const AsciiSecret = (purpose: string, text: string): TString => CustomSecret(purpose, shortPattern, 317, text)

/** Up to 512 characters, without control characters. */
export const Secret = (purpose: string, text: string): TString => CustomSecret(purpose, longPattern, 2207, text)

/** The purposes of a header's `secret`. They differ, so that a route test cannot try guesses of a value that is sent. */
export const headerPurposes = { sent: 'header-value', matched: 'header-match' } as const

/** The field `secret` of a header or condition, which takes the place of the field `clear`. */
export function HeaderSecret(purpose: string, clear: string) {
  const text = `Instead of \`${clear}\`, for a credential. In the console, start the line with \`[secret]\`.`
  return Type.Optional(CustomSecret(purpose, headerPattern, 5507, text))
}

/** A value that is stored in clear, although it may be a credential. */
export const MaybeCredential = (schema: TString): TString => annotated(schema, { credential: true })
