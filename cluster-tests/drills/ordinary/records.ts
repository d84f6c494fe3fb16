/** What the clients record, and the messages between the drill and its programs. Times are `monotonicMs`. */
import type { ClaimSample } from '../measure/analysis.ts'
import type { DrawnEvent } from './draw.ts'
import type { Site } from './sites.ts'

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

/** `small-mtu`: a database connection from behind a smaller MTU. `limited`: one that a connection limit has admitted. */
export type ConnectionType = 'database' | 'websocket' | 'download' | 'small-mtu' | 'limited'

/** A long-lived connection that broke, or could not be opened. */
export interface BreakRecord {
  readonly site: string
  readonly type: ConnectionType
  /** Identifies its node: the client's `address:port`, or for `limited` the node's address as the server saw it. */
  readonly endpoint: string
  /** When it was closed, or when it fell silent. */
  readonly atMs: number
  readonly isSilent: boolean
}

/** A connection to a database with a limit, as the server saw it. */
export interface SessionRecord {
  readonly serverPort: number
  readonly nodeAddress: string
  readonly openedMs: number
  /** Undefined while it is open. */
  closedMs?: number
}

export interface Records {
  readonly requests: readonly RequestRecord[]
  readonly breaks: readonly BreakRecord[]
  readonly claims: readonly ClaimSample[]
}

/** The reply to each is the records since the last reply. */
export type ClientCommand =
  /** Opens further long-lived connections. */
  | { readonly type: 'open'; readonly sites: readonly Site[] }
  /** Starts the requests. */
  | { readonly type: 'start'; readonly events: readonly DrawnEvent[] }
  /** From now on, the open `small-mtu` connections ask for large responses. */
  | { readonly type: 'enlarge' }
  /** Closes the connections with these endpoints. The requests continue. */
  | { readonly type: 'close'; readonly endpoints: readonly string[] }
  /** Stops the requests, and waits for those in flight. */
  | { readonly type: 'stop'; readonly closesConnections: boolean }

/**
 * `broken`: every page but the health check's returns 500. `deploying`: everything returns 503. `poll-fails`: the
 * polled URL returns 500. `refusing`: the port is closed, and connections continue. `stopped`: they end too.
 */
export type ServerMode = 'healthy' | 'broken' | 'deploying' | 'poll-fails' | 'refusing' | 'stopped'

export type ServerType = 'web' | 'database' | 'limited'

/** The reply is all sessions of that port. Without `mode`, nothing changes. */
export interface ServerCommand {
  readonly port: number
  readonly type: ServerType
  readonly mode?: ServerMode
}

export const polledPath: string = '/poll'
