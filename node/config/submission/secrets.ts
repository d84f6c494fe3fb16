/**
 * Secrets of authentication providers that would be used literally although their author meant something else.
 * Checked on submission, before secrets are sealed: stored documents may have them and must replay.
 */
import { authMessages } from '../../../messages/en/filters/auth.ts'
import { coded } from '../../../messages/message.ts'
import { ProblemList } from '../schema/complete.ts'
import type { ConfigurationDocument, Problem } from '../schema/document.ts'

const placeholder = /\$\{[A-Za-z_][^}]*\}|^\{\{.+\}\}$|^\$\(.+\)$|^\$[A-Z][A-Z0-9]*(_[A-Z0-9]+)+$/
/** Also as a whole htpasswd line, and with the doubled `$` of Compose files. */
const hash = /^([^:]+:)?(\$\$?([1567y]|2[abxy]?|apr1|argon2(id|i|d))\$.+\$|\{(S?SHA\d*|S?MD5|CRYPT)\})/

/** A problem for each unexpanded variable in a secret, and for each hash in a `password`. */
export function passwordProblems({ authProviders }: ConfigurationDocument): Problem[] {
  return problemsIn(authProviders, '/authProviders').slice(0, ProblemList.limit)
}

function problemsIn(value: unknown, field: string): Problem[] {
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([key, item]) => problemsIn(item, `${field}/${key}`))
  if (typeof value !== 'string' || !/\/(password|secret|clientSecret)$/.test(field)) return []
  if (placeholder.test(value)) return [{ field, ...coded('message', authMessages.unexpandedVariable()) }]
  const isHash = field.endsWith('/password') && hash.test(value)
  return isHash ? [{ field, ...coded('message', authMessages.hashAsPassword()) }] : []
}
