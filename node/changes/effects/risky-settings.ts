/** Settings that are valid, but harm clients or servers in this configuration. Each is reported when it is introduced. */
import { reviewMessages } from '../../../messages/en/review.ts'
import type { Message } from '../../../messages/message.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { pointerIn } from '../../config/change/objects.ts'
import type { EffectiveDocument, Listener, Route } from '../../config/schema/document.ts'
import { isEnabled } from '../../config/values/guards.ts'
import { same } from '../../config/values/same.ts'
import type { Hazard } from '../review/model/hazard.ts'
import { formerRoutes, type ListenerChange, listenerChanges } from './predecessors.ts'
import { placesOf } from '../../config/values/listener-address.ts'
import type { Revision } from '../../config/revision/revision.ts'

const risk = (object: string, field: string, message: Message): Hazard => ({
  kind: 'risky-setting',
  object,
  field,
  isHard: false,
  message,
})

/** These must leave room for the other effects of a change. */
const maxRisks = 20

export function* riskySettings(active: Revision, draft: Revision): Steps<Hazard[]> {
  const [before, after] = [active.effective, draft.effective]
  const hazards = [...changedAuthorities(before, after)]
  for (const change of yield* listenerChanges(before, after)) {
    if (change.listener === change.former) continue
    hazards.push(...forgeableAddresses(change), ...(yield* riskyRoutes(change, after)))
  }
  return hazards
    .slice(0, maxRisks)
    .map((hazard) => ({ ...hazard, field: pointerIn(draft.expanded, after, hazard.field!) }))
}

const isLocal = (listener: Listener): boolean =>
  placesOf(listener).every(({ address = '' }) => address.startsWith('127.') || address === '::1')

const admitsEveryone = (listener: Listener): boolean =>
  !isLocal(listener) && (listener.allow ?? []).length === 0 && listener.tls?.clientAuth?.mode !== 'required'

/** `allow` does not help, because it tests the address in the header. */
const trustsAnyProxyHeader = (listener: Listener): boolean =>
  listener.proxyProtocol === 'accept' && (listener.trustedSources ?? []).length === 0 && !isLocal(listener)

const keepsAnyForwardedHeader = (listener: Listener): boolean =>
  listener.forwardedHeaders === 'append' && listener.clientAddress === undefined && admitsEveryone(listener)

function forgeableAddresses({ listener, former, field }: ListenerChange): Hazard[] {
  const { name } = listener
  const isNew = (test: (one: Listener) => boolean): boolean => test(listener) && !(former && test(former))
  const hazards: Hazard[] = []
  if (isNew(trustsAnyProxyHeader))
    hazards.push(risk(name, `${field}/trustedSources`, reviewMessages.anyProxyHeader({ name })))
  if (isNew(keepsAnyForwardedHeader))
    hazards.push(risk(name, `${field}/forwardedHeaders`, reviewMessages.anyForwardedHeader({ name })))
  return hazards
}

type Limited = Pick<Route, 'rateLimit'> | Pick<Listener, 'rateLimit'> | undefined
const limitKeyOf = (owner: Limited): string | undefined =>
  isEnabled(owner?.rateLimit) ? owner?.rateLimit?.key : undefined

const safeMethods: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS'])
function mirrorsWrites(route: Route | undefined): boolean {
  const methods = route?.match?.methods ?? []
  return route?.mirror !== undefined && (methods.length === 0 || methods.some((one) => !safeMethods.has(one)))
}

function* riskyRoutes(change: ListenerChange, { sites = [] }: EffectiveDocument): Steps<Hazard[]> {
  const { listener, former, field } = change
  const { name, routes } = listener
  const hazards: Hazard[] = []
  let isLimited: boolean | undefined
  const checkLimit = (owner: Limited, was: Limited, object: string, pointer: string): void => {
    if (limitKeyOf(owner) !== 'header' || limitKeyOf(was) === 'header' || !admitsEveryone(listener)) return
    // Any limit by address shows that the operator has thought of floods.
    isLimited ??= [listener, ...routes, ...sites].some((one) => limitKeyOf(one) === 'source')
    if (isLimited || listener.ban?.requests !== undefined) return
    const message = reviewMessages.inventedKeys({ name: object, header: owner!.rateLimit!.header ?? '' })
    hazards.push(risk(object, `${pointer}/rateLimit/key`, message))
  }
  checkLimit(listener, former, name, field)
  const formerOf = yield* formerRoutes(change)
  for (const [at, route] of routes.entries()) {
    if (route.rateLimit === undefined && route.mirror === undefined) continue
    const [was, object, pointer] = [formerOf(route), `${name}/${route.name}`, `${field}/routes/${at}`]
    checkLimit(route, was, object, pointer)
    if (mirrorsWrites(route) && !mirrorsWrites(was)) {
      const message = reviewMessages.mirrorsWrites({ name: object, pool: route.mirror!.pool })
      hazards.push(risk(object, `${pointer}/mirror`, message))
    }
    yield
  }
  return hazards
}

/** Public CAs have this word in the host name of their test directory, whose certificates no client trusts. */
const isStaging = (directory: string): boolean => /^https:\/\/[^/]*staging/i.test(directory)

function directoriesOf({ acme }: EffectiveDocument): Map<string, string | undefined> {
  const { accounts = [], certificates = [] } = acme ?? {}
  return new Map(
    certificates.map(({ name, account = accounts[0]?.name }) => [
      name,
      accounts.find((one) => one.name === account)?.directory,
    ]),
  )
}

/** A certificate is ordered again as soon as its ACME directory changes. */
function changedAuthorities(before: EffectiveDocument, after: EffectiveDocument): Hazard[] {
  if (before.acme === undefined || same(before.acme, after.acme)) return []
  const old = directoriesOf(before)
  const used = new Set(after.listeners.flatMap(({ tls }) => tls?.certificates ?? []))
  const moved = [...directoriesOf(after)].filter(([name, directory]) => {
    const was = old.get(name)
    return used.has(name) && was !== undefined && was !== directory && !isStaging(was)
  })
  return [...Map.groupBy(moved, ([, directory]) => directory ?? '')].map(([directory, certificates]) => {
    const name = certificates[0]![0]
    const params = { name, count: certificates.length, directory }
    return isStaging(directory)
      ? { ...risk(name, '/acme', reviewMessages.stagingAuthority(params)), isHard: true }
      : risk(name, '/acme', reviewMessages.otherAuthority(params))
  })
}
