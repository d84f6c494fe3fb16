/** What `maintenance` must fulfil beyond its shape. Pure. */
import type { FeatureRules } from '../../config/rules/feature.ts'
import { checkLocalReply } from '../../config/rules/health.ts'
import { usesOf } from '../../config/schema/filter-settings.ts'
import { checkNetwork } from '../../config/values/cidr.ts'

export const sitesRules: FeatureRules = {
  check(document, out) {
    for (const { settings, field } of usesOf(document, 'maintenance')) {
      for (const [at, network] of settings.allow.entries()) checkNetwork(network, `${field}/allow/${at}`, out)
      checkLocalReply({ status: 503, body: settings.body ?? '' }, field, out)
    }
  },
}
