/** Opens the stored settings of the console's identity provider, and describes its errors. */
import { usersMessages } from '../../../messages/en/users.ts'
import { MessageError, withoutRuntimeAdvice, type Message } from '../../../messages/message.ts'
import { explainConnectionError } from '../../base/http-client/connection-error.ts'
import type { ClusterState } from '../../state/machine/state.ts'
import type { Sealer } from '../../traffic/certificates/seal.ts'
import type { ProviderSettings } from '../contract/types.ts'

type State = Pick<ClusterState, 'provider' | 'certificate'>

export interface Access {
  readonly settings: ProviderSettings
  /** The client secret in clear text; empty for a public client. */
  readonly secret: string
  /** PEM of the authorities to trust instead of the system's. */
  readonly authorities: string | undefined
}

/** The PEM of the authority that the settings name. Throws if it is not in the store. */
export function providerAuthoritiesOf({ authority }: ProviderSettings, state: State): string | undefined {
  if (authority === '') return undefined
  const stored = state.certificate(authority)
  if (stored?.kind !== 'authority') throw new MessageError(usersMessages.unknownAuthority({ name: authority }))
  return stored.certificates
}

/** Adds the stored client secret and the authority. Throws if either is unreadable. */
export function providerAccessOf(settings: ProviderSettings, state: State, sealer: Sealer | undefined): Access {
  const sealed = state.provider?.sealedSecret ?? new Uint8Array()
  const secret = sealed.length === 0 ? new Uint8Array() : sealer?.open('provider-secret', sealed)
  if (secret === undefined) throw new MessageError(usersMessages.clientSecretUnreadable())
  return { settings, secret: Buffer.from(secret).toString(), authorities: providerAuthoritiesOf(settings, state) }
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
