/** Decides the form of one Ingress: served, blocked or refused. */
import { MessageError, type Message } from '../../../../../messages/message.ts'
import { managedObjects } from '../../../../config/change/managed.ts'
import { familyOf } from '../../../../config/values/address.ts'
import { kubernetesMessages } from '../../messages/en.ts'
import { kubernetesGuardMessages } from '../../messages/guards-en.ts'
import type { Candidate, Form, Translation } from '../model/candidate.ts'
import { Memo } from '../model/memo.ts'
import { ownerOf } from '../model/names.ts'
import { isIngressOfClass, secretKeysOf, type Ingress } from '../model/objects.ts'
import type { Draft } from '../model/pools.ts'
import { portKey } from '../model/ports.ts'
import { isCanary } from '../nginx/canary.ts'
import { hasNginxAnnotations } from '../nginx/reader.ts'
import { reviewAnnotations } from './annotations.ts'
import { blockedHostRoutes, blockedPathRoutes, hostsOf, literalMatch, regexHostsOf } from './blocking.ts'
import { guardingOf, mayFallBack, withGuards } from './guarding.ts'
import { hostFactsOf, type HostFacts } from './hosts.ts'
import { ingressObjects } from './ingress.ts'
import { isIngressPortTaken } from './listeners.ts'
import { hasRole } from './roles.ts'
import { routingOf } from './routing.ts'
import { sharingOf } from './sharing.ts'
import { hasProfile } from '../../headers.ts'
import { hasTlsFor } from './redirects.ts'

export interface IngressTranslation extends Translation {
  readonly ingressAddress: string | undefined
  readonly isRegexHost: ReturnType<typeof regexHostsOf>
  readonly hostFacts: HostFacts
}

interface Served {
  readonly form: Form
  readonly routes: readonly Draft[]
  readonly warnings: readonly Message[]
}

/** Not for Ingresses with ingress-nginx annotations, whose guards are decided again in every plan. */
const memo = new Memo<Served>()

/** What the translations of all Ingresses share. */
export function ingressTranslation(translation: Translation): IngressTranslation {
  const { active, connection, settings, ingresses } = translation.input
  const shared = ownerOf(connection, 'Ingress')
  const ingressAddress =
    translation.addressesOf(shared).addresses[0] ??
    active.stored.vips.find(({ managedBy }) => managedBy === shared)?.address
  const own = ingresses.filter((one) => isIngressOfClass(one, settings.class))
  const sharing = sharingOf(settings)
  return {
    ...translation,
    ingressAddress,
    isRegexHost: regexHostsOf(own, sharing),
    hostFacts: hostFactsOf(own, sharing),
  }
}

/** @throws MessageError */
export function translateIngress(candidate: Candidate, translation: IngressTranslation): void {
  const { input, targets, services, addressesOf, validated, ingressAddress, isRegexHost } = translation
  const { object, owner } = candidate
  candidate.reasons.push(...addressesOf(ownerOf(input.connection, 'Ingress')).reasons)
  if (isIngressPortTaken(input, 80)) {
    candidate.reasons.push(kubernetesMessages.portTaken({ port: portKey({ port: 80 }) }))
    return
  }
  if (ingressAddress === undefined) return
  const routing = routingOf(object as Ingress, translation.hostFacts, input)
  const family = familyOf(ingressAddress)
  const ingressForm = (routes: readonly Draft[], pools: readonly Draft[] = [], authProviders?: object): Form => {
    const own = validated({
      pools,
      ...(authProviders && { authProviders }),
      listeners: [
        {
          name: 'http',
          address: ingressAddress,
          port: 80,
          routes,
          ...(hasProfile(input.settings) && { requestId: {} }),
        },
      ],
    })
    return { ...managedObjects(own, () => true), routes: own.listeners[0]!.routes }
  }
  if (isCanary(object as Ingress)) {
    candidate.lastGood = undefined
    const { guards, ignored } = reviewAnnotations(routing.rest, family)
    // The protocol and the guards are those of the main Ingress.
    const { routes, pools, warnings } = ingressObjects(
      object as Ingress,
      owner,
      services,
      targets,
      { protocol: {}, verification: undefined },
      routing,
    )
    candidate.wanted = { ...ingressForm(routes, pools), canary: { ...routing.canary!, guards, inherited: ignored } }
    candidate.reasons.push(...routing.warnings, ...warnings)
    return
  }
  const block = (reason: Message): void => {
    const guarded = object as Ingress
    candidate.isBlocked = true
    candidate.reasons.push(reason)
    // The form in the document may be open to anyone. What cannot be blocked by path is blocked by host.
    const byHost = unlessRefused(() => ingressForm(blockedHostRoutes(guarded)))
    candidate.lastGood = byHost && { ...byHost, closedHosts: hostsOf(guarded) }
    candidate.wanted = reviewAnnotations(guarded, family).guardsHosts
      ? undefined
      : unlessRefused(() => ingressForm(blockedPathRoutes(guarded, isRegexHost)))
  }
  candidate.block = (cause) => block(kubernetesGuardMessages.blocked({ cause }))
  const guarding = guardingOf(routing.rest, owner, translation)
  const { guards } = guarding
  const review = reviewAnnotations(guarding.rest, family)
  const { canary, ignored } = review
  if (canary !== undefined || (routing.editsRequests !== true && mayFallBack(candidate.lastGood, guards)))
    candidate.block = undefined
  if (canary !== undefined) {
    candidate.lastGood = undefined
    throw new MessageError(kubernetesMessages.canaryIgnored({ annotation: canary }))
  }
  if (review.guards.length > 0)
    return block(kubernetesMessages.guardNotEnforced({ annotations: listOf(review.guards) }))
  const options = guards?.isRestricted === true ? { ...routing, textPrefix: literalMatch } : routing
  const lookups = { get: (key: string) => services.get(key), isRegex: routing.isRegex }
  const build = ({ get, isRegex }: typeof lookups): Served => {
    const { routes, pools, warnings } = withGuards(
      ingressObjects(object as Ingress, owner, { get }, targets, review, { ...options, isRegex }),
      guards,
    )
    return {
      routes,
      warnings,
      form: ingressForm(routing.addRedirects?.(routes) ?? routes, pools, guards?.authProviders),
    }
  }
  // Another Ingress can give a host TLS, and so a redirect.
  const redirected =
    hasProfile(input.settings) &&
    ['', ...hostsOf(object as Ingress)].map((host) => hasTlsFor(object as Ingress, host, translation.hostFacts))
  const { routes, warnings, form } = hasNginxAnnotations(object as Ingress)
    ? build(lookups)
    : memo.get(
        object.spec ?? object,
        0,
        [owner, targets, ingressAddress, object.metadata.annotations, redirected],
        lookups,
        build,
      )
  candidate.wanted = form
  candidate.reasons.push(...guarding.warnings)
  if (ignored.length > 0)
    candidate.reasons.push(kubernetesMessages.annotationsIgnored({ annotations: listOf(ignored) }))
  // The pods of a passthrough host have its certificate.
  const needed = routes.every((route) => hasRole(route, 'pass')) ? [] : secretKeysOf(object as Ingress)
  candidate.reasons.push(...routing.warnings, ...warnings)
  if (needed.length + (routing.passthrough?.size ?? 0) > 0 && isIngressPortTaken(input, 443))
    candidate.reasons.push(kubernetesMessages.portTaken({ port: portKey({ port: 443 }) }))
}

function unlessRefused(build: () => Form): Form | undefined {
  try {
    return build()
  } catch (error) {
    if (error instanceof MessageError) return undefined
    throw error
  }
}

const listOf = (keys: readonly string[]): string => keys.join(', ').slice(0, 800)
