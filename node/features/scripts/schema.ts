/** Scripts, and the listeners and routes that run them. */
import Type, { type TUnsafe } from 'typebox'
import type { FeatureSchema } from '../../config/schema/base/feature.ts'
import { closed, Name, NonEmptyText, OptionalField } from '../../config/schema/base/parts.ts'
import { scriptLimits } from './limits.ts'
import { scriptsMessages } from './messages/en.ts'
import { nonRedirectRoutes } from '../../config/values/route-kinds.ts'

const Script = Type.Object(
  {
    name: Name,
    source: NonEmptyText(
      scriptLimits.sourceLength,
      'A TypeScript module that exports `onRequest`, `onResponse` or both.',
    ),
  },
  { ...closed, description: 'Custom logic for HTTP requests and responses, which runs in a sandbox.' },
)

/** The core reads `enabled` of every filter's settings. A list never has it. */
const ScriptNames = Type.Array(Name, {
  maxItems: 8,
  description: 'Names of the scripts to run, in order. Those of a route run after those of its listener.',
}) as unknown as TUnsafe<string[] & { enabled?: never }>

const administratorOnly = { forbidden: scriptsMessages.forbidden(), skipped: scriptsMessages.scheduleForbidden() }

export const scriptSchema = {
  document: {
    scripts: OptionalField(
      Type.Array(Script, { maxItems: scriptLimits.scripts, description: 'Scripts that listeners and routes can run.' }),
      { describeEntry: scriptsMessages.entry, administratorOnly },
    ),
  },
  filters: {
    scripts: OptionalField(ScriptNames, {
      guard: 'request',
      administratorOnly,
      appliesToRoutes: nonRedirectRoutes,
      notApplicable: scriptsMessages.neverRuns(),
    }),
  },
} satisfies FeatureSchema
