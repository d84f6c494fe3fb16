/** Reports the Basic users whom an earlier document would give access that they no longer have. Pure. */
import type { Hazard } from '../../changes/review/model/hazard.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { authMessages } from './messages/en.ts'
import type { BasicUser } from './schema.ts'

/** Sealing keeps the text of an unchanged secret. Opening it would let a preview confirm a guessed password. */
const secretOf = ({ password, passwordHash }: BasicUser): string | undefined => password ?? passwordHash

/** @param previous returns the revision before the active one, which has the last users of a provider just removed */
export function regainedUsers(
  { authProviders: active }: ConfigurationDocument,
  { authProviders: saved }: ConfigurationDocument,
  previous: () => ConfigurationDocument | undefined,
): Hazard[] {
  const savedNames = new Set(saved?.basic.map(({ name }) => name))
  const byName = new Map(active?.basic.map(({ name, users }) => [name, users]))
  // A provider that is gone may have been renamed.
  const ofNewProviders = [...byName].flatMap(([name, users]) => (savedNames.has(name) ? [] : users))
  let former: ConfigurationDocument | undefined
  const lastUsersOf = (provider: string): readonly BasicUser[] =>
    ofNewProviders.length > 0
      ? ofNewProviders
      : ((former ??= previous())?.authProviders?.basic.find(({ name }) => name === provider)?.users ?? [])
  return (saved?.basic ?? []).flatMap(({ name: provider, users, managedBy }, i) => {
    // A controller's providers are not restored.
    if (managedBy !== undefined) return []
    const present = Map.groupBy(byName.get(provider) ?? lastUsersOf(provider), ({ name }) => name)
    return users.flatMap((user, j): Hazard[] => {
      const hasAccess = (now: BasicUser): boolean =>
        secretOf(now) === secretOf(user) && user.groups.every((group) => now.groups.includes(group))
      if (present.get(user.name)?.some(hasAccess)) return []
      const describe = present.has(user.name) ? authMessages.regainsPassword : authMessages.regainsUser
      const [object, field] = [`${provider}/${user.name}`, `/authProviders/basic/${i}/users/${j}`]
      return [{ kind: 'access-widened', object, field, isHard: true, message: describe({ user: user.name, provider }) }]
    })
  })
}
