/** The part of the node that authentication depends on. */
import type { Reason } from '../../../messages/reason.ts'
import type { HeartStatus } from '../../base/ipc/link.ts'
import type { Services } from '../../services/services.ts'
import type { ClusterState } from '../../state/machine/state.ts'
import type { Submission, SubmitResult } from '../../state/types.ts'

/** `isConfirmed`: a leader has confirmed the state. Otherwise it is everything that this node has stored. */
export type AccessCheck =
  | { readonly ok: true; readonly isConfirmed: boolean }
  | { readonly ok: false; readonly reason: Reason }

export interface AuthContext {
  readonly selfId: string
  readonly directory: string
  readonly services: Pick<Services, 'call'>
  state(): ClusterState
  /** The state to check credentials against. It may include entries that are not applied yet. */
  accessState(): ClusterState
  /** Brings `accessState()` up to date. If that fails, the node must authorize nobody. */
  confirmAccess(): Promise<AccessCheck>
  /** Waits briefly while the node reads its log. False: `state()` is still an old one. */
  awaitReplay(): Promise<boolean>
  heart(): HeartStatus | undefined
  submit(submission: Submission, id?: string): Promise<SubmitResult>
}
