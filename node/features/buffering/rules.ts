/** Rules of request buffering. */
import type { FeatureRules } from '../../config/rules/feature.ts'
import { usesOf } from '../../config/schema/filter-settings.ts'
import { bufferBytes } from '../../config/values/request-buffering.ts'
import { bufferingMessages } from './messages/en.ts'

export const bufferingRules: FeatureRules = {
  check(document, out) {
    for (const { route, field, settings } of usesOf(document, 'requestBuffering')) {
      if (settings.oversizedBody === 'stream' && settings.maxBytes > bufferBytes.memoryMax)
        out.add(`${field}/maxBytes`, bufferingMessages.streamLimit())
      if (
        (route?.redirect ?? route?.respond ?? route?.static) !== undefined &&
        (route?.pool ?? route?.pools) === undefined
      )
        out.add(field, bufferingMessages.noMembers())
    }
  },
}
