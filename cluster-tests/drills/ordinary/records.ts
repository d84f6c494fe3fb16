/** What the clients record, and the messages between the drill and its programs. Times are `monotonicMs`. */
import type { ClaimSample } from '../measure/analysis.ts'
import type { DrawnEvent } from './draw.ts'

/** One HTTP request with its browser's retries, or one new database connection up to the greeting. */
export interface RequestRecord {
  readonly site: string
  /** The number of the signed-in visitor; undefined for a new client. */
  readonly visitor: number | undefined
  readonly path: string
  readonly sentMs: number
  readonly doneMs: number
  /** 0: no complete response. A database's greeting counts as 200. */
  readonly status: number
  /** The server that responded; empty if the load balancer did, or nobody. */
  readonly server: string
}

export type ConnectionType = 'database' | 'websocket' | 'download'

/** A long-lived connection that broke, or could not be opened. */
export interface BreakRecord {
  readonly site: string
  readonly type: ConnectionType
  /** When it was closed, or when it fell silent. */
  readonly atMs: number
  readonly isSilent: boolean
}

export interface Records {
  readonly requests: readonly RequestRecord[]
  readonly breaks: readonly BreakRecord[]
  readonly claims: readonly ClaimSample[]
}

export type ClientCommand =
  | { readonly type: 'start'; readonly events: readonly DrawnEvent[] }
  /** Stops the requests, and returns the records since the last `stop`. */
  | { readonly type: 'stop'; readonly closesConnections: boolean }

/**
 * `broken`: every page but the health check's returns 500. `deploying`: everything returns 503. `poll-fails`: the
 * polled URL returns 500. `refusing`: the port is closed, and connections continue. `stopped`: they end too.
 */
export type ServerMode = 'healthy' | 'broken' | 'deploying' | 'poll-fails' | 'refusing' | 'stopped'

export interface ServerCommand {
  readonly port: number
  readonly isDatabase: boolean
  readonly mode: ServerMode
}

export const polledPath: string = '/poll'
