/**
 * The usual JWT rules of HAProxy as one provider: `jwt_verify` of the bearer token with a public key, and tests of
 * `alg`, `iss`, `aud` and `exp`. Each must apply to every request. Any other rule is left to block. Pure.
 */
import { importsMessages } from '../../../messages/en/imports.ts'
import { given, type Part } from '../draft/draft.ts'
import { isFailure, readFile, type Context, type Proxy, type Rule } from './model.ts'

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
