/** Which members have a problem. The findings, the CLI and the console share this one judgment. Pure. */
import type { MemberView } from '../schemas.ts'

type State = Pick<MemberView, 'health' | 'slow' | 'standby' | 'failure'>

/** A healthy database standby is `down` too, because it gets no traffic. */
export const isBroken = ({ health, standby }: State): boolean => health === 'down' && standby !== true

/** Standbys, and draining and disabled members, are intended, so they are no problem. */
export const hasProblem = (member: State): boolean =>
  isBroken(member) || member.health === 'ejected' || member.slow === true || member.failure !== undefined
