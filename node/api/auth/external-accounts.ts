/** Asks the services about users that another system manages. Local users never wait for one. */
import { usersMessages } from '../../../messages/en/users.ts'
import type { Message } from '../../../messages/message.ts'
import type { SignInResult } from '../../services/accounts.ts'
import type { StoredUser } from '../../state/types.ts'
import type { AuthContext } from './context.ts'
import { verifyPassword } from './password.ts'

export interface PasswordCheck {
  /** The normalized user name, so that all spellings share one sign-in limit. */
  readonly name: string
  readonly isExternal: boolean
  /** May throw `PasswordsBusy`. @param from the client's address */
  verify(password: string, from: string): Promise<SignInResult>
}

/** Selects who checks the password for a typed name. A local user's password never leaves the node. */
export function passwordCheckOf(context: AuthContext, typed: string): PasswordCheck {
  const similar = context.accessState().user(typed.toLowerCase())
  const isLocal = similar !== undefined && similar.external === undefined
  for (const accounts of isLocal ? [] : context.services.call('accounts')) {
    const name = accounts.nameOf(typed)
    if (name !== undefined)
      return { name, isExternal: true, verify: (password, from) => accounts.signIn(name, password, from) }
  }
  const user = context.accessState().user(typed)
  const verify = async (password: string): Promise<SignInResult> =>
    (await verifyPassword(password, user?.passwordHash)) && user !== undefined
      ? { result: 'accepted', user }
      : { result: 'rejected' }
  return { name: typed, isExternal: false, verify }
}

/** Why an external user's session or API token is not valid now. `signedInEpochMs` is absent for a token. */
export function externalRefusal(context: AuthContext, user: StoredUser, signedInEpochMs?: number): Message | undefined {
  if (user.external === undefined) return undefined
  const [refusal] = context.services
    .call('accounts')
    .flatMap((accounts) => accounts.refusal(user, signedInEpochMs) ?? [])
  return refusal ?? (user.suspended === true ? usersMessages.noProviderRole() : undefined)
}
