/**
 * Keeps one bad line from failing the whole import. A value that the document does not accept is taken out and
 * reported with its line, and its route, listener or pool refuses traffic unless the value is only tuning. Pure.
 */
import { importsMessages } from '../../../messages/en/imports.ts'
import { messageAt, type Message } from '../../../messages/message.ts'
import { redirectLoops } from '../../changes/redirect-loops/loops.ts'
import { idleRouteFields } from '../../config/rules/route-fields.ts'
import type { Problem } from '../../config/schema/document.ts'
import { idlePoolFieldErrors, idlePoolFieldWarnings } from '../../config/submission/idle-pool-fields.ts'
import { validateDocument, type ValidationResult } from '../../config/validate.ts'
import { isGuard } from '../../config/values/guards.ts'
import { given, type Draft, type Part, type Source } from './draft.ts'
import { fitPortRanges } from './layer4.ts'
import { Revision } from '../../config/revision/revision.ts'

/** Fields of routes, listeners and pools that cannot refuse a request. */
const tuning = new Set(
  `cache compression timeouts errorPages accessLog clientKeepAlive clientIdleTimeout tunnelTimeout udpTimeout
  persistence queue slowStart passiveHealth keepAlive maxIdleConnections connectTimeout serverIdleTimeout retries
  retryDelay maintenance responseRate`.split(/\s+/),
)

/**
 * One validation reports at most 100 problems, and schema errors hide cross-field errors, so repair takes several
 * rounds.
 */
const maxRounds = 30

/** One problem, with the objects along its JSON pointer. They are read before any list is changed. */
interface Fault {
  readonly steps: readonly string[]
  readonly values: readonly unknown[]
  readonly cause: Message | string
}

const listOf = (part: Part, key: string): Part[] => (part[key] as Part[] | undefined) ?? []

function remove(list: Part[], part: unknown): void {
  const at = list.indexOf(part as Part)
  if (at >= 0) list.splice(at, 1)
}

function faultOf(problem: Problem, document: Part): Fault {
  const steps = problem.field.split('/').slice(1)
  let value: unknown = document
  const values = steps.map((step) => (value = (value as Part | undefined)?.[step]))
  return { steps, values, cause: messageAt(problem, 'message') }
}

function refusingLoops(result: ValidationResult): ValidationResult {
  const problems = result.ok ? redirectLoops(new Revision(result.document)) : []
  return problems.length === 0 ? result : { ok: false, problems }
}

/** Validates the draft, and repairs it where its parts have an origin. Contradictions between parts remain problems. */
export function validateRepairing(draft: Draft): ValidationResult {
  fitPortRanges(draft)
  for (const route of draft.listeners.flatMap((listener) => listOf(listener, 'routes'))) redirectAfterLogin(route)
  for (let round = 0; ; round++) {
    const document = draft.document()
    const result = refusingLoops(validateDocument(document))
    const expanded = result.ok ? new Revision(result.document).expanded : undefined
    const idle = expanded ? idleRouteFields(expanded) : []
    const idleInPools = expanded ? [...idlePoolFieldErrors(expanded), ...idlePoolFieldWarnings(expanded)] : []
    if ((result.ok && idle.length + idleInPools.length === 0) || round === maxRounds) return result
    for (const problem of idle) removeIdleField(faultOf(problem, document), draft)
    // For example, HAProxy's `timeout server` in a TCP backend: the listener has its counterpart.
    for (const { steps, values } of idleInPools.map((problem) => faultOf(problem, document)))
      delete (values.at(-2) as Part)[steps.at(-1)!]
    if (result.ok) continue
    const repairs = result.problems.map((problem) => faultOf(problem, document)).map((fault) => repair(fault, draft))
    if (!repairs.includes(true)) return result
  }
}

/** A redirect of the same URL to HTTPS may precede a login: it reveals nothing, and no password is then sent in clear. */
export const isUpgradeToHttps = ({ scheme, host, path }: Part): boolean =>
  scheme === 'https' && (host ?? path) === undefined

/** A route's redirect is sent before its login, and a rule's after it. */
function redirectAfterLogin(route: Part): void {
  const redirect = route['redirect'] as Part | undefined
  if (redirect === undefined || route['auth'] === undefined || isUpgradeToHttps(redirect)) return
  route['rules'] = [...listOf(route, 'rules'), { redirect }]
  delete route['redirect']
}

/** A route's field without effect is left out. The report names a guard, but not the login of a redirect to HTTPS. */
function removeIdleField({ steps, values, cause }: Fault, draft: Draft): void {
  const [route, key] = [values[3] as Part, steps[4]!]
  const [source] = draft.originOf(route)
  if (source !== undefined && key !== 'auth' && isGuard({ [key]: route[key] })) draft.note('differs', source, cause)
  delete route[key]
}

/** @returns false: the fault cannot be repaired */
function repair(fault: Fault, draft: Draft): boolean {
  const { steps, values, cause } = fault
  const [kind, , field, , inner] = steps
  if (kind === 'authProviders') return repairProvider(fault, draft)
  const owner = values[1] as Part | undefined
  if (kind === 'maps' && owner !== undefined) {
    // Routes that use the map are locked in the next round.
    remove(draft.maps, owner)
    return true
  }
  const item = values[3] as Part | undefined
  const isRoute = field === 'routes' && item !== undefined && draft.originOf(item).length > 0
  const source = lineWith(values.at(-1), draft.originOf(isRoute ? item : owner))
  if (owner === undefined || source === undefined || field === undefined) return false
  // Which of two listeners gets a port is the operator's decision.
  if (['name', 'address', 'port', 'portEnd', 'vip'].includes(field)) return false
  const [part, key = ''] = isRoute ? [item, inner] : [owner, field]
  const why = importsMessages.valueRefused({ field: steps.slice(isRoute ? 4 : 2).join('.'), cause })
  const isMember = field === 'members' && item !== undefined
  if (isMember || tuning.has(key)) {
    draft.note('skipped', source, why)
    if (isMember) remove(listOf(owner, field), item)
    else delete part[key]
    return true
  }
  draft.block(source, importsMessages.ruleBlocked({ why }))
  if (isRoute) lockRoute(part, source, steps.slice(4))
  else if (field === 'rules' && item !== undefined) lockRule(item, fault)
  else if (kind === 'pools') lockPool(part, key)
  else lockListener(part, key, draft)
  return true
}

/** The first line that has the value, or else the first line. */
function lineWith(value: unknown, lines: readonly Source[]): Source | undefined {
  const text = typeof value === 'string' || typeof value === 'number' ? String(value) : ''
  return lines.find((line) => line.text.includes(text)) ?? lines[0]
}

/** A faulty condition is left out, so that the lock covers more. */
function lockRoute(route: Part, { line }: Source, [key, condition = '']: readonly string[] = []): void {
  const { name, hosts, paths, match } = route
  for (const field of Object.keys(route)) delete route[field]
  Object.assign(
    route,
    given({
      name: String(name).startsWith('locked-') ? name : `locked-${line}-${String(name).slice(-44)}`,
      hosts: key === 'hosts' ? undefined : hosts,
      paths: key === 'paths' || (key === 'match' && condition.startsWith('path')) ? undefined : paths,
      match: key === 'match' ? given({ ...(match as Part), [condition]: undefined }) : match,
      respond: { status: 403 },
    }),
  )
}

/** A listener's rule refuses the requests of its valid conditions. */
function lockRule(rule: Part, { steps, values }: Fault): void {
  if (steps[4] === 'allOf' && steps.length > 5) remove(listOf(rule, 'allOf'), values[5])
  else delete rule[steps[4] ?? '']
  for (const key of Object.keys(rule)) if (!/^(hosts|paths|match|allOf|anyOf)$/.test(key)) delete rule[key]
  Object.assign(rule, { description: 'locked', respond: { status: 403 } })
}

function lockPool(pool: Part, key: string): void {
  delete pool[key]
  if (key === 'hash') delete pool['balance']
  // Pools of one upstream share their members.
  pool['members'] = listOf(pool, 'members').map((member) => ({ ...member, state: 'disabled' }))
}

/** A listener that cannot do without the field is left out. */
function lockListener(listener: Part, key: string, draft: Draft): void {
  if (listener[key] === undefined || key === 'tls') return remove(draft.listeners, listener)
  delete listener[key]
  if (String(listener['deny']).startsWith('locked-')) return
  listener['deny'] = [draft.accessList(`locked-${String(listener['name'])}`, ['0.0.0.0/0', '::/0'])]
}

/** The provider is left out, and its routes are locked. */
function repairProvider({ steps, values, cause }: Fault, draft: Draft): boolean {
  const name = (values[2] as Part | undefined)?.['name']
  if (name === undefined) return false
  const why = importsMessages.valueRefused({ field: steps.join('.'), cause })
  for (const route of draft.listeners.flatMap((listener) => listOf(listener, 'routes'))) {
    const [source] = draft.originOf(route)
    if (source === undefined || (route['auth'] as Part | undefined)?.['provider'] !== name) continue
    draft.block(source, importsMessages.ruleBlocked({ why }))
    lockRoute(route, source)
  }
  remove(values[1] as Part[], values[2])
  return true
}
