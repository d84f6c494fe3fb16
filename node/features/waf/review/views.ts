/** The evidence that nodes send to each other, and the review as the API shows it. */
import { Type } from 'typebox'
import { CodedMessage, List, OneOf, type Shape } from '../../../observe/schema-kit.ts'
import type { RequestShape } from '../filter/protocol.ts'
import { WafExclusion } from '../schema.ts'

/** The requests of one client that have the same shape. */
export interface Group {
  readonly shape: RequestShape
  requests: number
  /** Responses with 101, 2xx or 3xx. */
  successes: number
  /** Responses with 201 or 202. */
  stored: number
}

/** A client's requests with credentials, or those without: behind one address, a user and a scanner stay apart. */
export interface Source {
  readonly client: string
  readonly hasCredentials: boolean
  /** Successful requests from the address that `block` mode would pass. */
  readonly passed: number
  /** Whether the client has sent more different attacks than are kept. */
  readonly hasOverflowed: boolean
  readonly groups: readonly Group[]
}

/** The evidence for one site on one node. */
export interface Evidence {
  readonly sources: readonly Source[]
  readonly passed: number
  readonly unrecorded: number
}

export interface NodeEvidence extends Evidence {
  readonly node: string
  /** The time since the node recorded the site's first request, or null if it has recorded none. */
  readonly ageMs: number | null
  /** The requests per second that scanners now send and `block` mode would refuse. */
  readonly scans: readonly { readonly route: string; readonly perSecond: number }[]
}

const Reason = OneOf(['probing', 'scanning', 'no-ordinary-use', 'cross-site', 'anonymous', 'failed', 'too-broad'])
export type Reason = Shape<typeof Reason>

const support = {
  requests: Type.Integer(),
  successes: Type.Integer({ description: 'Requests to which the member responded with 101, 2xx or 3xx.' }),
  clients: Type.Integer(),
  addresses: Type.Array(Type.String(), { description: 'Of up to 5 clients. Empty for viewers.' }),
  examples: Type.Array(Type.String(), { description: 'Up to 5: method, path pattern, content type and fields.' }),
  rules: List(Type.Integer()),
}

export const Proposal = Type.Object({
  exclusion: WafExclusion,
  summary: Type.String(),
  summaryCoded: CodedMessage,
  givesUp: Type.String({ description: 'The protection that the site loses.' }),
  givesUpCoded: CodedMessage,
  ...support,
})

const SetAside = Type.Object({ reason: Reason, cause: Type.String(), causeCoded: CodedMessage, ...support })

export const Review = Type.Object({
  passed: Type.Integer({ description: 'Successful requests that `block` mode would pass.' }),
  unrecorded: Type.Integer({ description: 'Requests that were not inspected, or are left out because of a limit.' }),
  proposals: List(Proposal),
  setAside: Type.Array(SetAside, { description: 'Requests that support no proposal, by reason and client.' }),
})
export type Review = Shape<typeof Review>
