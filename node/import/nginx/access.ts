/** The access phase of nginx: `allow`, `deny`, `satisfy`, and the rules that cannot be translated. Pure. */
import type { Message } from '../../../messages/message.ts'
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { given, type Draft, type Part } from '../draft/draft.ts'
import { providerFor } from './auth.ts'
import { clientAddressOf } from './client-address.ts'
import { always, notCombinable, reachable, within, type Context } from './context.ts'
import { withResponseHeaders } from './headers.ts'
import { identityHeaders } from './identity.ts'
import { withLimits } from './limits.ts'
import type { Directive } from './lines.ts'
import { addressFault, forbidden, lock, lockedName, lockGuards, type Scope } from './scope.ts'
import * as features from '../../features/importers.ts'
import { networkOf, type Entry } from '../draft/route-match.ts'

export const featureGuards = Object.values(features)

const maxSources = 256

/** Whether a guard acts after `return`, so that a `return` gets past it in nginx too. */
export function isAuthentication({ name }: Directive): boolean {
  return /^(auth_(basic|request|jwt)|access_by_lua(_block|_file)?)$/.test(name)
}

/** Why rules about addresses cannot be translated in this scope; undefined: they can. */
export function sourceFault(scope: Scope, context: Context): Message | undefined {
  if (context.clientAddress !== undefined) {
    const isSame = JSON.stringify(context.clientAddress) === JSON.stringify(clientAddressOf(scope))
    return isSame ? undefined : nginxMessages.otherClientAddress()
  }
  return addressFault(scope, context.proxyProtocol, scope.value('real_ip_header'))
}

/** Adds a filter to the entries. Those that have another value for it are locked. */
export function withFilter(
  entries: readonly Entry[],
  name: string,
  value: Part,
  source: Directive,
  { draft }: Context,
): Entry[] {
  return entries.map((entry) =>
    JSON.stringify(entry.action[name] ?? value) === JSON.stringify(value)
      ? { ...entry, action: { ...entry.action, [name]: value } }
      : { ...lock(draft, source, notCombinable)[0]!, match: entry.match },
  )
}

/** `entries` behind the guards that are not authentication, or a lock. */
export function withInspection(scope: Scope, entries: readonly Entry[], context: Context): Entry[] {
  const guards = scope.guards.filter((guard) => !isAuthentication(guard))
  const known = featureGuards.flatMap((feature) => {
    const guard = guards.find(({ name }) => name === feature.directive)
    return guard === undefined ? [] : { feature, guard }
  })
  const unknown = guards.filter((guard) => !known.some((one) => one.guard === guard))
  const locked = lockGuards(context.draft, unknown)
  if (locked !== undefined) return locked
  let result = [...entries]
  for (const { feature, guard } of known) {
    const { value, fault } = feature.translate(guard, scope, context)
    if (fault !== undefined) return lock(context.draft, guard, fault)
    if (value !== undefined) result = withFilter(result, feature.filter, value, guard, context)
  }
  return result
}

/** The provider removes the client's own identity headers, and the route must not remove those of the provider. */
function keepingIdentity(entry: Entry, scope: Scope, context: Context): Entry {
  const headers = entry.action['headers'] as { removeRequest?: string[] } | undefined
  if (headers === undefined) return entry
  const names = identityHeaders(scope, context)
  const removeRequest = headers.removeRequest?.filter((name) => !names.has(name))
  return { ...entry, action: { ...entry.action, headers: given({ ...headers, removeRequest }) } }
}

/** `content` behind the authentication of the scope, or a lock. undefined: the scope has none. */
function withAuthentication(scope: Scope, content: readonly Entry[], context: Context): Entry[] | undefined {
  const { draft } = context
  const guards = scope.guards.filter(isAuthentication)
  const [guard] = guards
  if (guard === undefined) return undefined
  // A route has one provider.
  const provider = guards.length === 1 ? providerFor(guard, scope, context) : undefined
  if (provider === undefined) return lockGuards(draft, guards)
  if (typeof provider !== 'string') return lock(draft, guard, provider)
  const entries = withFilter(content, 'auth', { provider }, guard, context)
  return guard.name === 'auth_request' ? entries.map((entry) => keepingIdentity(entry, scope, context)) : entries
}

/** `content` for the clients that the scope lets in, and 403 for the others. */
export function withAccess(scope: Scope, content: readonly Entry[], context: Context): Entry[] {
  return withInspection(scope, admitted(scope, withLimits(scope, content, context), context), context)
}

function admitted(scope: Scope, content: readonly Entry[], context: Context): Entry[] {
  const { draft } = context
  const authenticated = withAuthentication(scope, content, context)
  // With `satisfy any` an allowed address needs no authentication, and a denied one can still authenticate.
  const isEither = scope.value('satisfy') === 'any'
  const allowed = isEither ? content : (authenticated ?? content)
  const denied =
    (isEither ? authenticated : undefined) ??
    always(scope.last('allow') ? withResponseHeaders(forbidden, scope, context) : forbidden, 'deny')
  const rules = addressRules(scope, sourceFault(scope, context), draft)
  if (rules === undefined) return always(forbidden, lockedName)
  const listed = rules.flatMap(({ rule, sources }) =>
    within(sources ? { sources } : {}, rule.name === 'allow' ? allowed : denied, rule, context),
  )
  return reachable([...listed, ...(authenticated ?? content)])
}

/** The `allow` and `deny` lines up to the first `all`, which has no `sources`. undefined: one is reported as a lock. */
export function addressRules(scope: Scope, fault: Message | undefined, draft: Draft) {
  const groups: { readonly rule: Directive; readonly sources: string[] | undefined }[] = []
  for (const rule of scope.all('allow')) {
    const [source = ''] = rule.args
    if (source === 'unix:') continue
    if (source === 'all') return [...groups, { rule, sources: undefined }]
    const network = networkOf(source)
    const why = network === undefined ? nginxMessages.notAnAddress({ source }) : fault
    if (why !== undefined) return void lock(draft, rule, why)
    const last = groups.at(-1)
    if (last?.rule.name === rule.name && last.sources!.length < maxSources) last.sources!.push(network!)
    else groups.push({ rule, sources: [network!] })
  }
  return groups
}
