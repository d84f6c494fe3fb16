/** For the review of a change: a request without credentials is refused. Whether others are valid is unknown. */
import type { EffectiveDocument } from '../../config/schema/document.ts'
import { same } from '../../config/values/same.ts'
import type { Assessment } from '../../changes/review/model/assessment.ts'
import { authMessages } from './messages/en.ts'
import { providersOf, type ProviderEntry } from './schema-providers.ts'
import { authGuard } from './guard.ts'

const providerOf = (document: EffectiveDocument, name: string | undefined): ProviderEntry | undefined =>
  providersOf(document).find((entry) => entry.name === name)

export const authAssessment: Assessment<'auth'> = {
  filter: 'auth',
  prepare(filter, context) {
    const { settings } = filter
    const { name, type, provider } = providerOf(context.document, settings.provider)!
    const decide = authGuard.prepare(filter, context)
    const reply = { status: type === 'signedUrl' ? 403 : 401, cause: authMessages.reviewCause({ name }) }
    const doubt = { reason: authMessages.reviewDoubt({ name }), settings: [settings, provider] }
    const verdicts = { admit: {}, refuse: { reply }, unknown: { doubt } }
    return (client, request) => verdicts[decide(client, request)]
  },
  // A provider that is added or removed matters only through the `auth` settings that name it.
  coveredSections(active, draft) {
    const isKept = ({ name, provider }: ProviderEntry): boolean =>
      same(provider, providerOf(draft, name)?.provider ?? provider)
    return providersOf(active).every(isKept) ? ['authProviders'] : []
  },
}
