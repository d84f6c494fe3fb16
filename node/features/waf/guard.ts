/** The guard of `waf`. In `block` mode, an engine decides. Pure. */
import type { Settings } from '../../config/filters/resolve.ts'
import { blocks, endsBlocking } from '../../config/values/guards.ts'
import { same } from '../../config/values/same.ts'
import { fieldsWhere, type Guard } from '../../traffic/proxy/guards/guard.ts'

export const wafGuard: Guard<'waf'> = {
  prepare: ({ settings }) => (blocks(settings) ? () => 'unknown' : () => 'admit'),
  weakenedFields: ({ settings: before }, { settings: after }) =>
    fieldsWhere<Settings<'waf'>>({
      mode: endsBlocking(before, after),
      ruleSet: after.ruleSet !== before.ruleSet,
      exclusions: after.exclusions.some((one) => !before.exclusions.some((other) => same(one, other))),
      anomalyThreshold: after.anomalyThreshold > before.anomalyThreshold,
      paranoiaLevel: after.paranoiaLevel < before.paranoiaLevel,
      failurePolicy: after.failurePolicy === 'open' && before.failurePolicy === 'closed',
      oversizedBody: after.oversizedBody === 'partial' && before.oversizedBody === 'reject',
      maxInspectedBytes: after.oversizedBody === 'partial' && after.maxInspectedBytes < before.maxInspectedBytes,
      maxArguments: after.maxArguments > before.maxArguments,
      inspectionTimeout: after.failurePolicy === 'open' && after.inspectionTimeout !== before.inspectionTimeout,
    }),
}
