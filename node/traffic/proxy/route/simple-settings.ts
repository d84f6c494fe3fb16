/** Copies the switches, numbers and choices of a pool into its plan, so that a new one needs no line there. Pure. */
import { annotationsOf } from '../../../config/schema/base/parts.ts'
import type { SchemaNode } from '../../../config/schema/complete.ts'
import { Pool } from '../../../config/schema/pool.ts'

type IsSimple<Value> = Value extends boolean | number
  ? true
  : Value extends string
    ? string extends Value
      ? false
      : true
    : false

/** A field that is left out has its `implied` value. A number without one is 0. */
export type SimpleSettings = {
  readonly [Name in keyof Pool as IsSimple<NonNullable<Pool[Name]>> extends true ? Name : never]-?: NonNullable<
    Pool[Name]
  >
}

const isSimple = ({ type, anyOf }: SchemaNode): boolean =>
  anyOf !== undefined || type === 'boolean' || type === 'integer' || type === 'number'

const fallbacks = Object.entries((Pool as unknown as SchemaNode).properties!)
  .filter(([, schema]) => isSimple(schema))
  .map(([name, schema]) => [name as keyof SimpleSettings, annotationsOf(schema).implied ?? 0] as const)

export const simpleSettingsOf = (pool: Pool): SimpleSettings =>
  Object.fromEntries(fallbacks.map(([name, fallback]) => [name, pool[name] ?? fallback])) as SimpleSettings
