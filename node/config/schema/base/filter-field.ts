/** What the settings of all edge filters have in common. */
import Type, { type TProperties } from 'typebox'
import { annotated, closed } from './parts.ts'

const enabled = annotated(
  Type.Optional(
    Type.Boolean({ description: 'false: turns the filter off, such as for one route of a listener. Left out: true.' }),
  ),
  { implied: true },
)

/** An optional field of listeners and routes. A route's value replaces the listener's as a whole. */
export const FilterField = <Properties extends TProperties>(properties: Properties, description: string) =>
  annotated(Type.Optional(Type.Object({ enabled, ...properties }, { ...closed, description })), { level: 5 })
