/** Reads the ingress-nginx annotations of an Ingress that are not guards. Pure. */
import { MessageError, type Message } from '../../../../../messages/message.ts'
import type { Ingress } from '../model/objects.ts'
import { canaryRules, isCanary } from '../nginx/canary.ts'
import { Annotations, hasNginxAnnotations } from '../nginx/reader.ts'
import { allGroups, canaryGroups, effectsOf } from '../nginx/table.ts'
import type { HostFacts } from './hosts.ts'
import type { PathOptions } from './ingress.ts'
import { passthroughHosts } from './passthrough.ts'
import { bufferingOf } from '../nginx/buffering.ts'
import { redirectsOf, type AddRedirects } from './redirects.ts'
import type { Route } from '../../../../config/schema/document.ts'
import { hasProfile, mergeEdits } from '../../headers.ts'
import type { PlanInput } from '../model/plan.ts'
import type { Effects } from '../nginx/effects.ts'
import { snippetOf, type Snippet } from '../nginx/snippet.ts'

export interface Routing extends PathOptions {
  readonly addRedirects?: AddRedirects
  /** See `Snippet`. */
  readonly editsRequests?: boolean
  readonly canary?: ReturnType<typeof canaryRules>
  /** The Ingress without the annotations that were read. */
  readonly rest: Ingress
  readonly warnings: readonly Message[]
}

/** Does not throw, so that the guards are decided first. A fatal value throws when the routes are built. */
export function routingOf(ingress: Ingress, facts: HostFacts, { settings }: PlanInput): Routing {
  const plain = { isRegex: (host: string) => facts.hasRegex(ingress, host), rest: ingress, warnings: [] }
  const annotations = new Annotations(ingress)
  if (!hasNginxAnnotations(ingress))
    return hasProfile(settings) ? { ...plain, addRedirects: redirectsOf(ingress, annotations, facts) } : plain
  annotations.flag('use-regex')
  try {
    const parts = readParts(ingress, annotations, facts, hasProfile(settings))
    return { ...plain, ...parts, rest: annotations.rest(), warnings: annotations.warnings }
  } catch (error) {
    if (!(error instanceof MessageError)) throw error
    return { ...plain, error }
  }
}

function readParts(
  ingress: Ingress,
  annotations: Annotations,
  facts: HostFacts,
  usesProfile: boolean,
): Partial<Routing> {
  if (isCanary(ingress)) return { canary: canaryRules(annotations), effects: effectsOf(annotations, canaryGroups) }
  const passthrough = passthroughHosts(ingress, annotations)
  const isOnlyPassthrough = passthrough.size > 0 && ingress.spec!.rules!.every(({ host = '' }) => passthrough.has(host))
  const hasExternalAuth = new Annotations(ingress).read('auth-url') !== undefined
  const snippet = isOnlyPassthrough
    ? undefined
    : snippetOf(annotations, { hasRequestIds: usesProfile, hasExternalAuth })
  const groups = usesProfile ? [...allGroups, bufferingOf(ingress)] : allGroups
  return {
    passthrough,
    editsRequests: snippet?.editsRequests === true,
    effects: withSnippet(effectsOf(annotations, isOnlyPassthrough ? [] : groups), snippet),
    addRedirects: redirectsOf(ingress, annotations, facts),
  }
}

function withSnippet(effects: Required<Effects>, snippet: Snippet | undefined): Required<Effects> {
  if (snippet === undefined) return effects
  return {
    ...effects,
    route(location) {
      const fields = effects.route(location)
      return { ...fields, headers: mergeEdits(snippet.headersOf(location), (fields as Partial<Route>).headers) }
    },
  }
}
