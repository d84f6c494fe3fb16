/** The stored identity provider, as the routes for sign-in and for its settings both use it. */
import type { FastifyRequest } from 'fastify'
import { usersMessages } from '../../../../messages/en/users.ts'
import { MessageError } from '../../../../messages/message.ts'
import { sealerOf } from '../../../traffic/certificates/seal.ts'
import { settingsOf } from '../../auth/provider-claims.ts'
import { type Access, providerAccessOf, providerAuthoritiesOf } from '../../auth/provider-access.ts'
import { apiPrefix, type RouteOptions } from '../../core/route-kit.ts'
import type { ProviderSettings } from '../../contract/types.ts'

export const signInPath = `${apiPrefix}/session/provider`
/** The most concurrent exchanges with the provider. */
const maxExchanges = 16

export interface ConfiguredProvider {
  /** Undefined if no provider is configured. */
  settings(): ProviderSettings | undefined
  /** The PEM of the authority that the settings name. Throws if it is not in the store. */
  authoritiesOf(settings: ProviderSettings): string | undefined
  /** Adds the stored client secret and the authority. Throws if either is unreadable. */
  accessOf(settings: ProviderSettings): Access
  /** Runs an exchange with the provider. Rejects if too many are running. */
  runExchange<T>(exchange: () => Promise<T>): Promise<T>
  /** The origin at which the browser has reached this node. */
  originOf(request: FastifyRequest): string
}

export function configuredProvider(options: RouteOptions): ConfiguredProvider {
  const { context } = options
  let runningExchanges = 0
  const settings = (): ProviderSettings | undefined => settingsOf(context.accessState().provider)
  const authoritiesOf = (provider: ProviderSettings): string | undefined =>
    providerAuthoritiesOf(provider, context.accessState())
  const accessOf = (provider: ProviderSettings): Access =>
    providerAccessOf(provider, context.accessState(), sealerOf(context.directory))
  async function runExchange<T>(exchange: () => Promise<T>): Promise<T> {
    if (runningExchanges >= maxExchanges) throw new MessageError(usersMessages.providerBusy())
    runningExchanges++
    try {
      return await exchange()
    } finally {
      runningExchanges--
    }
  }
  const originOf = (request: FastifyRequest): string =>
    `${options.tls ? 'https' : 'http'}://${request.headers.host ?? ''}`
  return { settings, authoritiesOf, accessOf, runExchange, originOf }
}
