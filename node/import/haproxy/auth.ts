/**
 * Authentication rules as `auth`: `userlist` sections with rules that refuse whoever fails `http_auth` or
 * `http_auth_group`, and `jwt_verify` of the bearer token with a public key and tests of `alg`, `iss`, `aud` and `exp`.
 * The JWT rules must apply to every request. Any other rule is left to block. Pure.
 */
import { importsMessages } from '../../../messages/en/imports.ts'
import { given, type Draft, type Part } from '../draft/draft.ts'
import { basicProvider, usersOf, type User } from '../draft/filters.ts'
import { alternativesOf, readAlternatives, testsOf, type Term } from './conditions.ts'
import type { Limit } from './limits.ts'
import type { Line, Section } from './lines.ts'
import {
  isFailure,
  noteUnsupported,
  readFile,
  type Change,
  type Context,
  type Outcome,
  type Proxy,
  type Rule,
  type Scope,
} from './model.ts'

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
function demand(auth: NonNullable<Outcome['auth']>): Change {
  const apply: Change['apply'] = (outcome) => {
    if ((outcome.auth?.list ?? auth.list) !== auth.list) return undefined
    return { ...outcome, auth: { ...auth, claims: [...auth.claims, ...(outcome.auth?.claims ?? [])] } }
  }
  return { kind: 'change', apply, coversReplies: true }
}

/** Translates an `auth` or `deny` rule that requires credentials. undefined: it is another rule, or unsupported. */
export function loginsOf({ line, action, condition, jwtProvider }: Rule, scope: Scope): Limit[] | undefined {
  const { draft, userlists, proxy } = scope
  if (!/^(auth|deny)$/.test(action[0] ?? '') || scope.isResponse || !scope.isHttp) return undefined
  if (jwtProvider !== undefined) {
    const change = demand({ list: `jwt ${jwtProvider}`, provider: jwtProvider, claims: [] })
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
      change: demand({ list, provider, claims }),
      condition: readAlternatives([terms.filter((one) => one !== term)], { ...scope, decidesAccess: true }, line),
    })
  }
  return logins.length === 0 ? undefined : logins
}

const publicKey = /^\s*-----BEGIN ((?:RSA )?PUBLIC KEY)-----[A-Za-z0-9+/=\s]{1,7900}-----END \1-----\s*$/
const verifyForm = /^unless \{ http_auth_bearer,jwt_verify\(([^,]+),([^)]+)\) (?:-m int )?(?:eq )?1 \}$/
const claimForm =
  /^unless \{ http_auth_bearer,jwt_(?:header_query\(\$\.(alg)|payload_query\(\$\.(iss|aud))\) (?:-m str )?((?:[^\s{}-]\S{0,254} ){1,13})\}$/
const expiryForm = /^if \{ http_auth_bearer,jwt_payload_query\(\$\.exp,int\),sub\(date\(?\)?\) (?:-m int )?l[te] 0 \}$/
const algorithmForm = /^[RPE]S(256|384|512)$/

/** The condition of each deny rule, with expressions in place of the variables that are set once before it. */
function denialsOf(rules: readonly Rule[]): Map<Rule, string> {
  const nameOf = ({ action }: Rule): string | undefined => /^(?:un)?set-var[\w-]*\(([^,)]+)/.exec(action[0] ?? '')?.[1]
  const setters = Map.groupBy(rules, nameOf)
  const values = new Map<string, string>()
  const expanded = (text: string): string =>
    text
      .replace(/\bvar\(([\w.]+)\)/g, (all, name: string) => values.get(name) ?? all)
      .replace(/(?<=(?:sub|jwt_verify)\()[\w.]+/g, (name) => (values.get(name)?.startsWith('date') ? 'date' : name))
      .slice(0, 4096)
  const denials = new Map<Rule, string>()
  for (const rule of rules) {
    const { action, condition, line } = rule
    const name = nameOf(rule)
    if (line.hasVariables === true && /\$\{?[A-Za-z_]/.test(line.words.join(' '))) continue
    if (action[0] === 'deny') denials.set(rule, expanded(condition.join(' ')).replace(/^if ! ?\{/, 'unless {'))
    else if (action[0] === `set-var(${name})` && condition.length === 0 && setters.get(name)!.length === 1) {
      values.set(name!, expanded(action[1] ?? ''))
    }
  }
  return denials
}

/** Replaces the JWT rules of a section with one rule that has `jwtProvider`, at the place of the first. */
export function foldJwtRules({ rules, section }: Proxy, { draft, files }: Context): void {
  const denials = [...denialsOf(rules.request)]
  const verifiers = denials.filter(([, text]) => verifyForm.test(text))
  if (verifiers.length !== 1) return
  const [verifier, verifyText] = verifiers[0]!
  const [, algorithm = '', path = ''] = verifyForm.exec(verifyText)!
  const file = readFile(files, path)
  if (isFailure(file) || !publicKey.test(file.text)) return
  const folded = new Set([verifier])
  const claims = new Map<string, string[]>(algorithmForm.test(algorithm) ? [['alg', [algorithm]]] : [])
  for (const [rule, text] of denials) {
    const [, header, payload, list = ''] = claimForm.exec(text) ?? []
    const [claim, values] = [header ?? payload, list.trim().split(' ')]
    if (expiryForm.test(text)) folded.add(rule)
    if (claim === undefined || claims.has(claim) || values.some((value) => /[{}]/.test(value))) continue
    if (claim === 'alg' ? !values.every((one) => algorithmForm.test(one)) : claim === 'iss' && values.length > 1)
      continue
    claims.set(claim, values)
    folded.add(rule)
  }
  const settings: Part = given({
    publicKeys: [{ pem: file.text }],
    algorithms: claims.get('alg'),
    issuer: claims.get('iss')?.[0],
    audiences: claims.get('aud'),
    clockSkew: '0s',
  })
  const jwtProvider = draft.provider('jwt', section.name, settings)
  if (jwtProvider === undefined) return
  for (const { line } of folded) draft.note('differs', line, importsMessages.jwtProvider())
  const first = rules.request.find((rule) => folded.has(rule))
  rules.request = rules.request.flatMap((rule) =>
    rule === first ? [{ ...verifier, jwtProvider }] : folded.has(rule) ? [] : [rule],
  )
}
