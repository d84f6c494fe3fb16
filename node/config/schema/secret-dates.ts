/** Configuration schema for the expiry dates that operators note for secrets. */
import Type from 'typebox'
import { expiryMessages } from '../../../messages/en/expiry.ts'
import { closed, OptionalField } from './base/parts.ts'

const pathPattern = '^[^\\x00-\\x20\\x7f/][^\\x00-\\x1f\\x7f]*$'
/** A day that exists, as part of a pattern. */
export const dayPattern =
  '(2\\d{3}-((0[1-9]|1[0-2])-(0[1-9]|1\\d|2[0-8])|(0[13-9]|1[0-2])-(29|30)|(0[13578]|1[02])-31)|2\\d(0[48]|[2468][048]|[13579][26])-02-29)'
const datePattern = `^${dayPattern}$`

export const secretDatePatternText = {
  [pathPattern]: expiryMessages.secretPath(),
  [datePattern]: expiryMessages.date(),
}

/** The client secret of the console's identity provider, which is stored outside the document. */
export const providerSecretPath = 'provider/clientSecret'

const SecretDate = Type.Object(
  {
    path: Type.String({
      pattern: pathPattern,
      maxLength: 400,
      description: `Path of the secret, as \`haechi expiry secrets\` lists it. \`${providerSecretPath}\`: that of the console's single sign-on.`,
    }),
    expires: Type.String({
      pattern: datePattern,
      description: 'The day on which it expires, such as `2027-06-30`. It counts from 00:00 UTC.',
    }),
  },
  { ...closed, description: 'The expiry date of one secret.' },
)

export const documentSecretDateFields = {
  secretDates: OptionalField(
    Type.Array(SecretDate, {
      maxItems: 1000,
      description: 'Expiry dates of secrets that do not show theirs. Each warns two weeks ahead. Left out: none.',
    }),
    { identifiedBy: ['path'] },
  ),
}
