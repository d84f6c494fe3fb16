/** `http-request set-src` from a header as the `clientAddress` of a listener. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import type { Part } from '../draft/draft.ts'
import { alternativesOf, readCondition, testsOf } from './conditions.ts'
import { branchesOf } from './join.ts'
import { isFailure, phases, type Rule, type Scope } from './model.ts'

function reads(fetch: RegExp, { action, condition }: Rule, scope: Scope): boolean {
  const tests = alternativesOf(condition.slice(1))
    .flat()
    .map((term) => testsOf(term, scope))
  return tests.some(isFailure) || fetch.test(JSON.stringify([action, tests]))
}

/**
 * The rule that a listener can carry out, and its setting. Haechi has one client address for all rules, so no earlier
 * rule may read the address of the connection.
 */
export function clientAddressOf(scope: Scope): { readonly rule: Rule; readonly setting: Part } | undefined {
  const rule = scope.frontend.rules.request.find(({ action }) => action[0] === 'set-src')
  const header = /^(?:req\.)?hdr(?:_ip)?\(([\w-]+)(?:,-1)?\)$/.exec(rule?.action[1] ?? '')?.[1]
  // `v6only` becomes an access list, which would test the address in the header.
  if (rule === undefined || header === undefined || scope.bind.isV6Only || reads(/var\(/, rule, scope)) return undefined
  const lower = header.toLowerCase()
  const all = phases.flatMap((phase) => scope.frontend.rules[phase])
  const interferes = ({ action: [kind, name, flag] }: Rule): boolean =>
    kind === 'allow' || name?.toLowerCase() === lower || flag === '-m'
  if (
    lower === 'forwarded' ||
    all.slice(0, all.indexOf(rule)).some((one) => interferes(one) || reads(/\bsrc|%ci/, one, scope))
  )
    return undefined
  const { must: when, why } = readCondition(rule.condition, { ...scope, decidesAccess: true }, rule.line)
  const must = branchesOf(when, scope.budget) ?? []
  const isPresence = (test: Part): boolean => JSON.stringify(test).toLowerCase() === JSON.stringify({ name: lower })
  const isBySource = must.every(
    ({ match: { sources: _sources, headers = [], ...rest }, except }) =>
      except.length === 0 && Object.keys(rest).length === 0 && headers.every(isPresence),
  )
  if (why !== undefined || must.length === 0 || !isBySource) return undefined
  if (must.some(({ match }) => match.sources === undefined)) {
    scope.draft.note('differs', rule.line, haproxyMessages.everySourceTrusted())
  } else scope.draft.note('differs', rule.line, haproxyMessages.untrustedHeaderRemoved({ header }))
  scope.draft.note('differs', rule.line, haproxyMessages.invalidAddressRefused())
  const trusted = [...new Set(must.flatMap(({ match }) => match.sources ?? ['0.0.0.0/0', '::/0']))]
  return { rule, setting: { header, trusted, recursive: false } }
}
