/** What bans and challenges must fulfil beyond their shape. */
import { abuseMessages } from './messages/en.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { usesOf } from '../../config/schema/filter-settings.ts'
import { maxAbuseSettings } from './schema.ts'
import { checkNetwork } from '../../config/values/cidr.ts'
import type { FeatureRules } from '../../config/rules/feature.ts'

export const abuseRules: FeatureRules = { check: checkAbuse }

function checkAbuse(document: ExpandedDocument, out: ProblemList): void {
  const bans = usesOf(document, 'ban')
  for (const { settings, field } of bans) {
    if (settings.errors !== undefined && settings.errorStatuses.length === 0)
      out.add(`${field}/errorStatuses`, abuseMessages.noErrorStatuses())
  }
  const uses = [...bans, ...usesOf(document, 'challenge')]
  for (const { settings, field } of uses) {
    for (const [i, network] of settings.exempt.entries()) checkNetwork(network, `${field}/exempt/${i}`, out)
  }
  if (uses.length > maxAbuseSettings)
    out.add('/listeners', abuseMessages.tooManySettings({ max: maxAbuseSettings, count: uses.length }))
}
