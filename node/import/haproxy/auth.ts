/** `userlist` sections, and rules that refuse whoever fails `http_auth` or `http_auth_group`, as `auth`. Pure. */
import { importsMessages } from '../../../messages/en/imports.ts'
import type { Draft, Part } from '../draft/draft.ts'
import { basicProvider, usersOf, type User } from '../draft/filters.ts'
import { alternativesOf, readAlternatives, testsOf, type Term } from './conditions.ts'
import type { Limit } from './limits.ts'
import type { Line, Section } from './lines.ts'
import { isFailure, noteUnsupported, type Change, type Outcome, type Rule, type Scope } from './model.ts'

/** The options after the name in a `user` or `group` line. */
function optionsOf({ words }: Line): Map<string, string> {
  return new Map(words.flatMap((word, at) => (at >= 2 && at % 2 === 0 ? [[word, words[at + 1] ?? ''] as const] : [])))
}

/** The users of each list by its name. A list with a line that is not understood is left out. */
export function readUserlists(sections: readonly Section[], draft: Draft): Map<string, readonly Part[]> {
  const lists = new Map<string, readonly Part[]>()
  for (const { kind, name, head, lines } of sections) {
    if (kind !== 'userlist' || lists.has(name)) continue
    if (lines.some(({ words }) => words[0] !== 'user' && words[0] !== 'group')) {
      noteUnsupported(draft, head, kind)
      continue
    }
    const groupsByUser = Map.groupBy(
      lines
        .filter(({ words }) => words[0] === 'group')
        .flatMap((line) => (optionsOf(line).get('users')?.split(',') ?? []).map((user) => [user, line.words[1]!])),
      ([user]) => user,
    )
    const users = lines
      .filter(({ words }) => words[0] === 'user')
      .map((line): User => {
        const options = optionsOf(line)
        const user = line.words[1] ?? ''
        const listed = (groupsByUser.get(user) ?? []).map(([, group]) => group!)
        const groups = [...new Set([...(options.get('groups')?.split(',') ?? []), ...listed])].filter(Boolean)
        const secret = options.get('password') ?? options.get('insecure-password')
        const isHash = options.has('password')
        return { source: line, name: user, secret: line.hasVariables === true ? undefined : secret, isHash, groups }
      })
    lists.set(name, usersOf(users, draft))
  }
  return lists
}

/** The alternatives under which a rule applies. undefined: `unless` of this form has no such list. */
function refusedWhen([keyword, ...words]: readonly string[]): Term[][] | undefined {
  const alternatives = alternativesOf(words)
  if (keyword === 'if') return alternatives
  if (keyword !== 'unless' || alternatives.some((terms) => terms.length !== 1)) return undefined
  return [alternatives.flat().map((term) => ({ ...term, isNegated: !term.isNegated }))]
}

/** The list and groups of a term that holds for clients without valid credentials. */
function failedLogin(term: Term, scope: Scope): { list: string; groups: readonly string[] } | undefined {
  const tests = testsOf(term, scope)
  if (!term.isNegated || isFailure(tests) || tests.length !== 1) return undefined
  const [fetch = '', ...groups] = tests[0]!
  const [, byGroup, list] = /^http_auth(_group)?\(([^)]+)\)$/.exec(fetch) ?? []
  const isPlain = (byGroup === undefined) === (groups.length === 0) && groups.every((group) => /^\w/.test(group))
  return list !== undefined && isPlain && groups.length <= 64 ? { list, groups } : undefined
}

/** A route has one provider, so demands for the users of two lists cannot be combined. */
function demand(auth: NonNullable<Outcome['auth']>, line: Line, draft: Draft): Change {
  const apply: Change['apply'] = (outcome) => {
    if (outcome.redirect !== undefined) {
      draft.note('differs', line, importsMessages.redirectBeforeAuth())
      return outcome
    }
    if ((outcome.auth?.list ?? auth.list) !== auth.list) return undefined
    return { ...outcome, auth: { ...auth, claims: [...auth.claims, ...(outcome.auth?.claims ?? [])] } }
  }
  return { kind: 'change', apply, coversReplies: true }
}

/** An `auth` or `deny` rule as a demand for credentials. undefined: it is none that can be translated. */
export function loginsOf({ line, action, condition, jwtProvider }: Rule, scope: Scope): Limit[] | undefined {
  const { draft, userlists, proxy } = scope
  if (!/^(auth|deny)$/.test(action[0] ?? '') || scope.isResponse || !scope.isHttp) return undefined
  if (jwtProvider !== undefined) {
    const change = demand({ list: `jwt ${jwtProvider}`, provider: jwtProvider, claims: [] }, line, draft)
    return [{ change, condition: readAlternatives([[]], scope, line) }]
  }
  const realm = action[1] === 'realm' ? (action[2] ?? '') : proxy.section.name
  const logins: Limit[] = []
  for (const terms of refusedWhen(condition) ?? []) {
    const term = terms.find((one) => failedLogin(one, scope) !== undefined)
    if (term === undefined) return undefined
    const { list, groups } = failedLogin(term, scope)!
    const users = userlists.get(list) ?? []
    const provider = users.length === 0 ? undefined : basicProvider(draft, list, realm, users)
    if (provider === undefined) return undefined
    const claims = groups.length === 0 ? [] : [{ name: 'groups', values: groups }]
    if (action[0] === 'deny' || groups.length > 0) draft.note('differs', line, importsMessages.authStatuses())
    logins.push({
      change: demand({ list, provider, claims }, line, draft),
      condition: readAlternatives([terms.filter((one) => one !== term)], { ...scope, decidesAccess: true }, line),
    })
  }
  return logins.length === 0 ? undefined : logins
}
