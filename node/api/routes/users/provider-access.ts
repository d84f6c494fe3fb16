/** The stored identity provider, as the routes for sign-in and for its settings both use it. */
import type { FastifyRequest } from 'fastify'
import { usersMessages } from '../../../../messages/en/users.ts'
import { MessageError, withoutRuntimeAdvice, type Message } from '../../../../messages/message.ts'
import { sealerOf } from '../../../traffic/certificates/seal.ts'
import { settingsOf } from '../../auth/provider-claims.ts'
import type { Access } from '../../auth/provider-client.ts'
import { apiPrefix, type RouteOptions } from '../../core/route-kit.ts'
import type { ProviderSettings } from '../../contract/types.ts'
import { explainConnectionError } from '../../../base/http-client/connection-error.ts'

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
  const authoritiesOf = ({ authority }: ProviderSettings): string | undefined => {
    if (authority === '') return undefined
    const stored = context.accessState().certificate(authority)
    if (stored?.kind !== 'authority') throw new MessageError(usersMessages.unknownAuthority({ name: authority }))
    return stored.certificates
  }
  const accessOf = (provider: ProviderSettings): Access => {
    const sealed = context.accessState().provider?.sealedSecret ?? new Uint8Array()
    const secret = sealed.length === 0 ? new Uint8Array() : sealerOf(context.directory)?.open('provider-secret', sealed)
    if (secret === undefined) throw new MessageError(usersMessages.clientSecretUnreadable())
    return { settings: provider, secret: Buffer.from(secret).toString(), authorities: authoritiesOf(provider) }
  }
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

/** An error's message and cause, without request data, which may contain a code or a secret. */
export function reasonOf(error: unknown): Message | string {
  if (!(error instanceof Error)) return String(error)
  if (error instanceof MessageError) return error.coded
  const explained = explainConnectionError(error.cause ?? error)
  if (explained !== undefined) return explained
  const inner = error.cause instanceof Error ? `: ${error.cause.message}` : ''
  return withoutRuntimeAdvice(`${error.message}${inner}`)
    .replaceAll(/\p{Cc}/gu, ' ')
    .slice(0, 400)
}
