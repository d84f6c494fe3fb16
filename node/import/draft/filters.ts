/** What the readers share to translate Basic authentication and compression. Pure. */
import { importsMessages } from '../../../messages/en/imports.ts'
import { secretFault } from '../../config/values/secret-fault.ts'
import { hashFault } from '../../config/values/password-hash.ts'
import { given, type Draft, type Part, type Source } from './draft.ts'

export interface User {
  /** The quoted text must not contain the secret. */
  readonly source: Source
  readonly name: string
  /** undefined: it cannot be read. */
  readonly secret: string | undefined
  readonly isHash: boolean
  readonly groups?: readonly string[]
}

const maxUsers = 1000
const maxGroups = 32

function isUsable({ name, secret = '', isHash, groups = [] }: User): boolean {
  return (
    /^[^\p{Cc}:]{1,128}$/u.test(name) &&
    /^(?!sealed:)\P{Cc}{1,512}$/u.test(secret) &&
    (!isHash || hashFault(secret) === undefined) &&
    groups.length <= maxGroups
  )
}

/** The `users` of a provider. Of two with one name the first counts. Those that are left out are reported. */
export function usersOf(users: readonly User[], draft: Draft): Part[] {
  const seen = new Set<string>()
  const result: Part[] = []
  for (const user of users) {
    const { source, name, secret, isHash, groups } = user
    if (seen.has(name) || !isUsable(user) || result.length === maxUsers) {
      draft.note('skipped', source, importsMessages.userLeftOut({ max: maxUsers }))
    } else if (!isHash && secretFault(secret!, true) !== undefined) {
      draft.note('skipped', source, importsMessages.passwordLooksUnintended())
    } else result.push(given({ name, [isHash ? 'passwordHash' : 'password']: secret, groups }))
    seen.add(name)
  }
  return result
}

/** The name of a Basic provider. undefined: there are too many. */
export function basicProvider(draft: Draft, base: string, realm: string, users: readonly Part[]): string | undefined {
  const isQuotable = /^[ !#-[\]-~]{1,100}$/.test(realm)
  return draft.provider('basic', base, given({ realm: isQuotable ? realm : undefined, users }))
}

/** The `types` of compression. undefined: the default. Words that are no media type are reported. */
export function mediaTypesOf(words: readonly string[], source: Source, draft: Draft): string[] | undefined {
  const all = [...new Set(words.map((word) => word.toLowerCase().replace(/;.*/, '').replace(/\/$/, '/*')))]
  const types = all.filter((type) => /^[a-z0-9][a-z0-9.+-]{0,30}\/([a-z0-9][a-z0-9.+-]{0,90}|\*)$/.test(type))
  if (all.includes('*') || types.length === 0 || types.length > 64) {
    return void draft.note('differs', source, importsMessages.defaultMediaTypes())
  }
  for (const what of all)
    if (!types.includes(what)) draft.note('skipped', source, importsMessages.unsupported({ what }))
  return types
}
