/** A plan fails where the change itself would get 403, so that a pipeline does not merge what it cannot deploy. */
import { exit, Failure, printable } from './terminal.ts'

/** @param forbidden from `POST /config/validate` */
export function failIfForbidden(forbidden: string | undefined): void {
  if (forbidden === undefined) return
  const hint = 'Use a user or token with the required role. To see the differences anyway: haechi config diff'
  throw new Failure(printable(forbidden), exit.error, hint, 'forbidden')
}
