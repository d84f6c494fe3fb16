/**
 * Refuses a key set that is not bound to one application. An identity provider signs the tokens of all its applications
 * with one key set, and often those of all its tenants. No value can be guessed, so the provider must state them. Pure.
 */
import { coded } from '../../../messages/message.ts'
import type { ExpandedDocument, Problem } from '../../config/schema/document.ts'
import { authMessages } from './messages/en.ts'
import type { JwtProvider } from './schema.ts'

/** The claims with which identity providers name the application of a token. */
const applicationClaims = ['aud', 'azp', 'client_id', 'appid']

function unboundFields({ jwksUrl, issuer, audiences, claims }: JwtProvider): ('audiences' | 'issuer')[] {
  const requires = (names: readonly string[]): boolean =>
    claims.some(({ name, values }) => names.includes(name) && values.length > 0)
  const fields: ('audiences' | 'issuer')[] = []
  if (jwksUrl === undefined) return fields
  if (audiences.length === 0 && !requires(applicationClaims)) fields.push('audiences')
  if (issuer === undefined && !requires(['iss', 'tid'])) fields.push('issuer')
  return fields
}

/** @param current its providers may stay as they are, also under another name */
export function unboundTokens(document: ExpandedDocument, current?: ExpandedDocument): Problem[] {
  const providers = document.authProviders?.jwt ?? []
  const names = new Set(providers.map(({ name }) => name))
  return providers.flatMap((provider, at) => {
    const known = (current?.authProviders?.jwt ?? [])
      .filter(({ name, jwksUrl }) => jwksUrl === provider.jwksUrl && (name === provider.name || !names.has(name)))
      .flatMap(unboundFields)
    return unboundFields(provider)
      .filter((field) => !known.includes(field))
      .map((field) => ({
        field: `/authProviders/jwt/${at}/${field}`,
        ...coded('message', field === 'issuer' ? authMessages.noIssuer() : authMessages.noAudiences()),
      }))
  })
}
