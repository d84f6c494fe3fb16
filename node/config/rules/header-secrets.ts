/** Checks the headers whose value is a `secret`. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { HeaderEdits } from '../schema/base/headers.ts'
import type { ProblemList } from '../schema/complete.ts'

/** A secret is the whole value. It has no variables, because they cannot be validated once it is sealed. */
export function checkHeaderSecrets(headers: HeaderEdits['setRequest'], field: string, out: ProblemList): void {
  for (const [index, { value, variables, secret }] of headers.entries()) {
    if (secret === undefined || (value === '' && variables !== true)) continue
    const one = value === '' ? 'variables' : 'value'
    out.add(`${field}/${index}/secret`, rulesMessages.eitherOr({ one, other: 'secret' }))
  }
}
