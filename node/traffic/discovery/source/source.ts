/** The interface of a discovery source. `../source-watcher.ts` runs one per `discover` entry, on the leader only. */
import type { Message } from '../../../../messages/message.ts'
import type { Discovery, DiscoverySource } from '../../../config/schema/discovery.ts'
import type { Server } from '../../../base/http-client/request.ts'
import type { Log } from '../../../observe/node-log/log.ts'
import type { Records, RecordWrite } from '../../../state/records.ts'

export interface SourceEndpoint {
  /** An IP address in any spelling. Anything else is left out and reported as a problem of the source. */
  readonly address: string
  /** 1 to 65535. */
  readonly port: number
  /** Relative to the other endpoints, 0 to 65535; 0: no traffic. Left out: 1. */
  readonly weight?: number
  /** It finishes its connections and gets no new ones. */
  readonly draining?: boolean
  /** For a source with `connect`: the identity that the sidecar must prove. */
  readonly spiffeId?: string
}

/** Builds a list when it is needed. `stored`: the list that is in service. */
export type LazyEndpoints = (stored: readonly SourceEndpoint[]) => Iterable<SourceEndpoint>

export interface SourceContext {
  readonly pool: string
  /** Validated: the required fields of its type are present. A change of the type's fields restarts the source. */
  readonly settings: DiscoverySource
  /** Aborted when the source must stop. Later reports are ignored. */
  readonly signal: AbortSignal
  readonly log: Log
  /**
   * The full current list, in any order; duplicates are dropped. It clears a failure, unless `problem` says that the
   * list is incomplete. Cheap: only the latest list is read, at the next batch. A function is called then, which saves
   * building a list for every event.
   * @param maxGraceMs for an empty list that may be wrong: the last list stays this long, at most for `emptyGrace`. If
   * omitted, an empty list applies at once.
   */
  report(endpoints: readonly SourceEndpoint[] | LazyEndpoints, problem?: Message, maxGraceMs?: number): void
  /** The last list stays in service, and `discovery-failing` is raised until the next `report`. */
  fail(reason: Message): void
}

export interface RemoteContext<Connection> extends SourceContext {
  /** As configured. Its token is sealed: use `server`. */
  readonly connection: Connection
  /** For `sendRequest`, with the secrets opened. A change restarts the source. */
  readonly server: Server
}

export interface RegistrationContext extends SourceContext {
  /** The `registrations` table. Poll its `changes`; a snapshot replaces the object. */
  records(): Records
  /** Resolves with whether the writes were committed. */
  write(writes: readonly RecordWrite[]): Promise<boolean>
}

/**
 * Runs until `signal` is aborted. A rejection counts as `fail`. After a rejection or an early return the source is
 * started again, with a backoff from 0.5 to 5 seconds, or up to a minute while its token is refused. It needs no retry
 * loop of its own.
 */
export type Source<Context> = (context: Context) => Promise<void>

export interface Sources {
  readonly consul?: Source<RemoteContext<Discovery['consul'][number]>>
  readonly kubernetes?: Source<RemoteContext<Discovery['kubernetes'][number]>>
  readonly registration?: Source<RegistrationContext>
}
