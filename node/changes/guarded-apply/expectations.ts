/** Turns the refusals that a review predicted and the author accepted into allowances for a guard's checks. Pure. */
import type { Acceptance, IntendedRefusals, Outlook } from '../review/outlook.ts'
import type { Counts, Subject } from './counts.ts'

export interface Expectations {
  readonly outlook: Outlook
  readonly acceptance: Acceptance
}

/** For each column of `Counts`, the accepted rise of its share. Undefined: none. */
export function acceptedShares(subject: Subject, expectations: Expectations): Counts | undefined {
  const shares = sharesOf(subject, expectations)
  return shares.some(Boolean) ? shares : undefined
}

/** A guard must still notice that every request is refused. */
const maxIntendedShare = 0.9

/** The shares of a route's or listener's requests that are meant to be refused. @param rateOf its requests per second */
export function intendedShares(
  { kind, owner, names = [] }: Subject,
  intended: readonly IntendedRefusals[],
  rateOf: () => number,
): Counts | undefined {
  const isCounted = ({ route }: IntendedRefusals): boolean =>
    kind === 'routes' ? route === `${owner}/${names[0]}` : kind === 'listener' && route.startsWith(`${owner}/`)
  const refused = intended.filter(isCounted).reduce((total, { perSecond }) => total + perSecond, 0)
  if (refused === 0) return undefined
  const share = Math.min(maxIntendedShare, refused / rateOf())
  return [0, 0, share, share]
}

function sharesOf({ kind, owner, names }: Subject, { outlook, acceptance }: Expectations): Counts {
  const part = kind === 'routes' ? 'route' : kind === 'pool' ? 'pool' : kind === 'arrivals' ? 'address' : 'listener'
  const name = kind === 'routes' ? `${owner}/${names![0]}` : owner
  const { disconnected, clientErrors, serverErrors } = outlook.refusals(part, name, acceptance)
  switch (kind) {
    case 'members':
      return [0, 0, 0, 0]
    // Refused clients reconnect, so their share of the requests does not predict their share of the connections.
    case 'connections':
    case 'arrivals':
      return [0, Math.ceil(disconnected), 0, 0]
    case 'rerouted':
      return [0, clientErrors + serverErrors, 0, 0]
    default:
      // An access list responds with 403 on connections that are already open.
      return [0, serverErrors, clientErrors + disconnected, clientErrors + disconnected]
  }
}

/** Whether the author has accepted that most requests for a host are refused. */
export function isGivenUp(host: string, { outlook, acceptance }: Expectations): boolean {
  const { disconnected, clientErrors, serverErrors } = outlook.refusals('host', host, acceptance)
  return disconnected + clientErrors + serverErrors >= 0.5
}
