/** The result of asking a directory about a user. */
import type { Message } from '../../../../messages/message.ts'
import { directoryMessages } from '../messages/en.ts'

export interface Step {
  /** Empty for a step that involves no server. */
  readonly server: string
  readonly step: 'connect' | 'tls' | 'bind' | 'search' | 'password' | 'groups' | 'request' | 'role'
  readonly ok: boolean
  readonly detail: Message | string
}

export interface DirectoryUser {
  /** As the directory spells it. */
  readonly name: string
  /** Differs for another person who later gets the same name. */
  readonly id: string
  /** LDAP: normalized DNs, including those of nested groups. */
  readonly groups: readonly string[]
}

/** `unavailable`: no server has decided. */
export type Check = { readonly steps: readonly Step[] } & (
  | { readonly result: 'accepted'; readonly user: DirectoryUser }
  | { readonly result: 'rejected' | 'unavailable' }
)

export const failuresOf = (steps: readonly Step[]): Message[] =>
  steps
    .filter(({ ok }) => !ok)
    .slice(-4)
    .map(({ server, step, detail }) => directoryMessages.stepFailed({ place: `${server} ${step}`.trim(), detail }))

/** Nobody has this name, so a request for it cannot lock an account. */
export const unknownUser = 'haechi-check-no-such-user'

/** A server that has checked the password responds with a result code, which the name of the error tells. */
export const isRefusedBind = ({ step, detail }: Step): boolean =>
  step === 'bind' && typeof detail === 'string' && detail.startsWith('InvalidCredentialsError')
