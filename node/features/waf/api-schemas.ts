/** Schemas for the status, events and exclusions of the web application firewall. */
import { Type } from 'typebox'
import { WafExclusion } from './schema.ts'
import { WafEvent, WafRuleSetStatus } from './service/views.ts'
import { ClosedObject, List, type Shape } from '../../observe/schema-kit.ts'

const missing = Type.Array(Type.String(), { description: 'Nodes that did not respond.' })

export const WafStatusView = Type.Object({ ruleSets: List(WafRuleSetStatus), missing })
export type WafStatusView = Shape<typeof WafStatusView>

export const WafEventsView = Type.Object({ events: List(WafEvent), missing })
export type WafEventsView = Shape<typeof WafEventsView>

export const WafExclusionRequest = ClosedObject({
  listener: Type.String({ minLength: 1, maxLength: 63 }),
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
