/** Schemas for the status, events and exclusions of the web application firewall. */
import { Type } from 'typebox'
import { WafExclusion } from './schema.ts'
import { Proposal, Review } from './review/views.ts'
import { WafEvent, WafRuleSetStatus } from './service/views.ts'
import { ClosedObject, List, OneOf, type Shape } from '../../observe/schema-kit.ts'

const missing = Type.Array(Type.String(), { description: 'Nodes that did not respond.' })

export const WafStatusView = Type.Object({ ruleSets: List(WafRuleSetStatus), missing })
export type WafStatusView = Shape<typeof WafStatusView>

export const WafEventsView = Type.Object({ events: List(WafEvent), missing })
export type WafEventsView = Shape<typeof WafEventsView>

export const WafExclusionRequest = ClosedObject({
  listener: Type.Optional(Type.String({ minLength: 1, maxLength: 63 })),
  site: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 253,
      description: 'Instead of `listener`: an entry of `sites` by its name, or one of its hosts for that host alone.',
    }),
  ),
  route: Type.Optional(
    Type.String({
      maxLength: 63,
      description:
        'Only for this route. Empty, as in an event: only for requests that match no route. Left out: for the whole listener, or for the `host` of the exclusion.',
    }),
  ),
  exclusion: WafExclusion,
})
export type WafExclusionRequest = Shape<typeof WafExclusionRequest>

const site = {
  host: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 253,
      description:
        'The site: a host name of routes or of `sites`. A change is refused if only some of its routes also serve another host.',
    }),
  ),
  listener: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 63,
      description: 'Instead of `host`: the default pool of this listener, and its routes without hosts.',
    }),
  ),
}

export const WafReviewQuery = ClosedObject({
  ...site,
  trust: Type.Optional(
    Type.String({
      maxLength: 2000,
      description:
        'Comma-separated addresses of clients that are known to be users. A client is an IPv4 address or an IPv6 /64.',
    }),
  ),
})

export const WafReviewView = Type.Object({
  revision: Type.Integer(),
  hosts: Type.Array(Type.String(), { description: 'All names of the site.' }),
  mode: OneOf(['detect', 'block'], { description: '`detect`: at least one route or path of the site does not block.' }),
  uninspected: Type.Array(Type.String(), {
    description: 'Routes of the site without a WAF, and so without evidence. `block` covers them too.',
  }),
  ...Review.properties,
  refusals: Type.Array(Proposal, {
    description:
      'What `block` mode has refused to at least 3 clients that each have 5 or more successful requests, and no fewer than refused ones, with the exclusion that would allow it. These are no proposals: the application has never accepted the requests.',
  }),
  nodes: Type.Array(
    Type.Object({
      node: Type.String(),
      sinceEpochMs: Type.Union([Type.Integer(), Type.Null()], {
        description: 'When the node recorded the first request of the site. Null: it has no evidence.',
      }),
    }),
    {
      description:
        'The nodes that responded. A node loses its evidence when it restarts. It drops that of a route which is renamed or removed, changes all its hosts, or no longer has the WAF.',
    },
  ),
  missing,
})
export type WafReviewView = Shape<typeof WafReviewView>

export const WafReviewRequest = ClosedObject({
  ...site,
  exclusions: Type.Array(WafExclusion, { maxItems: 256, description: 'Those of the accepted proposals.' }),
  block: Type.Optional(Type.Boolean({ description: 'Also switch the site to `block` mode. Left out: false.' })),
})
