/** What the main thread and the xDS thread tell each other. */
import type { XdsClient } from '../api-schemas.ts'
import type { TargetRoute } from '../targets.ts'

/** The key of the token in a client's node metadata. */
export const tokenKey = 'haechi.token'

export interface Endpoint {
  readonly address: string
  readonly port: number
  readonly weight: number
  readonly health: 'healthy' | 'unhealthy' | 'draining'
}

export interface ServedPool {
  readonly connectTimeoutMs: number
  readonly isHttp2: boolean
  readonly routes: readonly TargetRoute[]
  /** Undefined: not known yet, so clients keep what they have. */
  readonly endpoints: readonly Endpoint[] | undefined
}

export interface PortPlan {
  readonly host: string
  readonly port: number
  readonly tls?: { readonly cert: string; readonly key: string }
}

export interface ServerSettings {
  readonly ports: readonly PortPlan[]
  /** Names of credentials, by the hexadecimal SHA-256 of their token. */
  readonly credentials: Readonly<Record<string, string>>
  readonly maxClients: number
}

/** Pools take effect together, at `commit`. An undefined pool is removed. */
export type ToThread =
  | { readonly kind: 'settings'; readonly settings: ServerSettings }
  | { readonly kind: 'pool'; readonly name: string; readonly pool: ServedPool | undefined }
  | { readonly kind: 'commit' }

/** The thread asks whether its credentials are current, and gets the same `id` back after any new settings. */
export interface CredentialCheck {
  readonly kind: 'check'
  readonly id: number
  readonly ok?: boolean
}

export type EndReason = 'unauthenticated' | 'limit' | 'unsupported' | 'malformed' | 'slow' | 'unavailable'

export interface ServerStatus {
  readonly isListening: boolean
  readonly error: string
  readonly connections: number
  readonly clientCount: number
  readonly rejectingCount: number
  readonly clients: readonly XdsClient[]
  readonly responses: number
  readonly nacks: number
  readonly ended: Readonly<Record<EndReason, number>>
}
