/** What the service gives to one refresh of a source, for both kinds of list. */
import { MessageError } from '../../../../messages/message.ts'
import type { ClusterServiceContext } from '../../../services/context.ts'
import type { ListCopy } from '../../../state/list-copies.ts'
import type { Submission } from '../../../state/types.ts'
import { listsMessages } from '../messages/en.ts'
import type { ListSource } from '../schema.ts'
import type { Download } from './download.ts'

export type Cluster = ClusterServiceContext['cluster']

export interface Refresh {
  readonly source: ListSource
  /** Downloads `urls[at]` and passes it to `parse`. A failure of either names the URL. */
  read<Result>(at: number, maxBytes: number, parse: (got: Download) => Promise<Result>): Promise<Result>
  /** False once the source has been changed or removed, or this node no longer leads. */
  isCurrent(): boolean
  /** Stores the source's copy for all nodes, if the refresh is still current. */
  store(copy: ListCopy): Promise<void>
}

/** The list was good, so the same response can be tried again. */
export class NotStored extends MessageError {}

/** Throws unless the cluster applies the command. */
export async function submit(cluster: Cluster, submission: Submission): Promise<void> {
  const result = await cluster.submit(submission)
  if (result.ok && result.outcome.code === 'ok') return
  throw new NotStored(listsMessages.notStored({ cause: result.ok ? result.outcome.detail : result.refusal.code }))
}
