/** Which members have a problem, and how texts name them. The CLI and the console import it too. Pure. */
import type { FindingCode } from '../conditions.ts'
import type { MemberView } from '../schemas.ts'

type State = Pick<MemberView, 'health' | 'slow' | 'standby' | 'failure'>

/** A healthy database standby is `down` too, because it gets no traffic. */
export const isBroken = ({ health, standby }: State): boolean => health === 'down' && standby !== true

/** Standbys, and draining and disabled members, are intended, so they are no problem. */
export const hasProblem = (member: State): boolean =>
  isBroken(member) || member.health === 'ejected' || member.slow === true || member.failure !== undefined

interface Scoped {
  readonly servers?: readonly string[] | undefined
}

/** The server of a finding about a member: the first one that it affects. */
export const memberServer = (code: FindingCode, scope: Scoped | undefined): string | undefined =>
  code.startsWith('member-') && code !== 'member-excluded' ? scope?.servers?.[0] : undefined

/** A name such as `shop/server-1` does not say which machine to check. */
export const withServer = (object: string, server: string | undefined): string =>
  server === undefined || object.endsWith(server) ? object : `${object} (${server})`

/** The object of an alarm, as its title names it. */
export const alarmObject = (alarm: {
  readonly condition: FindingCode
  readonly object: string
  readonly affects?: Scoped | undefined
  readonly server?: string | undefined
}): string => withServer(alarm.object, alarm.server ?? memberServer(alarm.condition, alarm.affects))
