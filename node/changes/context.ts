/** What the path of a change needs from the node. */
import type { HeartStatus } from '../base/ipc/link.ts'
import type { Member, Pool } from '../config/schema/document.ts'
import type { ClusterOverview } from '../observe/schemas.ts'
import type { Services } from '../services/services.ts'
import type { ClusterState } from '../state/machine/state.ts'
import type { Submission, SubmitResult } from '../state/types.ts'
import type { ProbeResult } from '../traffic/health/probes.ts'

/** What is needed to check and commit a change. */
export interface ClusterContext {
  readonly selfId: string
  /** The data directory, which has the key that seals secrets. */
  readonly directory: string
  state(): ClusterState
  submit(submission: Submission, id?: string): Promise<SubmitResult>
  heart?(): HeartStatus | undefined
}

/** The cluster context, with the live state that effects need. */
export interface ChangeContext extends ClusterContext {
  readonly services: Pick<Services, 'get' | 'call'>
  heart(): HeartStatus | undefined
  log?(level: 'info' | 'warn', message: string): void
  overviewInSlices(history: boolean): Promise<ClusterOverview>
  tryMember(pool: Pool, member: Member, limitMs: number): Promise<ProbeResult>
}
