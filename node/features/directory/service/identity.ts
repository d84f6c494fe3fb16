/** Refuses a correct password if the sign-in would replace another user or avoid a second factor. */
import type { Message } from '../../../../messages/message.ts'
import type { ServiceCluster } from '../../../services/context.ts'
import { directoryMessages } from '../messages/en.ts'
import { userNameOf } from '../names.ts'
import { externalPrefix, type Grant, type Source } from './source.ts'

type State = ReturnType<ServiceCluster['state']>

/** Why the grant must not be stored, for the audit log. */
export function identityConflict(state: State, source: Source, { name, external }: Grant): Message | undefined {
  const known = state.user(name)
  const hasSecondFactor = state.secondFactor(name) !== undefined
  if (known !== undefined && known.external !== external) {
    if (known.external?.startsWith(externalPrefix) !== true) return directoryMessages.nameTaken({ name })
    // A replica that was rebuilt with new ids looks the same as another person with this name.
    if (hasSecondFactor || state.apiTokens.some(({ owner }) => owner === name))
      return directoryMessages.otherAccount({ name })
  }
  const { radius } = source.settings
  if (radius === undefined || hasSecondFactor) return undefined
  const enrolled = state.users.filter((user) => source.manages(user) && state.secondFactor(user.name) !== undefined)
  const withoutRealm = name.slice(0, name.indexOf('@') + 1)
  const alias = enrolled.find((user) => user.name.startsWith(withoutRealm))
  if (alias !== undefined) return directoryMessages.aliasHasSecondFactor({ name: alias.name })
  // An Access-Accept does not identify the account, so any new name may be an alias.
  if (enrolled.length === 0 || known?.external === external) return undefined
  const isListed = radius.newUsers?.some((listed) => listed === '*' || userNameOf(listed) === name) === true
  return isListed ? undefined : directoryMessages.possibleAlias()
}
