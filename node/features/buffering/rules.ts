/** Rules of request buffering. */
import type { FeatureRules } from '../../config/rules/feature.ts'
import { usesOf } from '../../config/schema/filter-settings.ts'
import { bufferBytes, bufferDefaults } from '../../config/values/request-buffering.ts'
import { bufferingMessages } from './messages/en.ts'

export const bufferingRules: FeatureRules = {
  memory(document, workers) {
    if (usesOf(document, 'requestBuffering').length === 0) return []
    const { maxBytesPerWorker } = document.requestBuffers ?? bufferDefaults
    return [{ field: '/requestBuffers/maxBytesPerWorker', bytes: workers * maxBytesPerWorker }]
  },
  check(document, out) {
    for (const { route, field, settings } of usesOf(document, 'requestBuffering')) {
      if (settings.oversizedBody === 'stream' && settings.maxBytes > bufferBytes.memoryMax)
        out.add(`${field}/maxBytes`, bufferingMessages.streamLimit())
      if (route?.static && route.poolMap !== undefined && (route.pool ?? route.pools) === undefined)
        out.add(field, bufferingMessages.noMembers())
    }
  },
}
