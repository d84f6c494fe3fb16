/** The histories of a forked cluster, as the control process reports them. */
import type { Message } from '../../../messages/message.ts'

/** How many revisions of each history are shown, and how many characters of their comments. */
export const shownRevisions = 5
const shownCommentLength = 200

export interface RevisionNote {
  readonly revision: number
  readonly atEpochMs: number
  readonly author: string
  readonly comment: string
}

export interface ForkHistory {
  readonly members: readonly string[]
  /** One of its members holds a lease. */
  readonly serving: boolean
  /** The newest first. */
  readonly revisions: readonly RevisionNote[]
  /** Why it cannot be kept now, or empty. */
  readonly obstacle: string
  readonly obstacleCoded?: Message
}

export interface ForkView {
  /** Empty without a fork. */
  readonly histories: readonly ForkHistory[]
  readonly unreachable: readonly string[]
  /** False while a running member has not reported its revisions. */
  readonly complete: boolean
  /** A node that knows none of the others, and so accepts only a choice that is made on it. */
  readonly chooseOn?: string
}

/** Copies what is shown of a revision. */
export function noteOf({ revision, atEpochMs, author, comment }: RevisionNote): RevisionNote {
  return { revision, atEpochMs, author, comment: comment.slice(0, shownCommentLength).toWellFormed() }
}

export function isRevisionNote(value: unknown): value is RevisionNote {
  const { revision, atEpochMs, author, comment } = (value ?? {}) as Partial<RevisionNote>
  return [revision, atEpochMs].every(Number.isFinite) && typeof author === 'string' && typeof comment === 'string'
}
