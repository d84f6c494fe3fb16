/** Translates the guard annotations of ingress-nginx (docs/pools/ingress.md#restrict-access). What it does not read blocks. */
import { MessageError } from '../../../../../messages/message.ts'
import { kubernetesGuardMessages } from '../../messages/guards-en.ts'
import { objectName } from '../model/names.ts'
import type { Draft } from '../model/pools.ts'
import { basicProvider } from './basic.ts'
import { backendTls, clientCertificate } from './certificates.ts'
import { choiceOf, countOf, networksOf, refuseEmptyValues, type GuardContext } from './context.ts'
import { externalAuth } from './external.ts'
import { bodyLimitOf, corsOf, rateLimitOf, wafOf } from './filters.ts'
import { hasProfile } from '../../headers.ts'

export interface Guards {
  /** Whether a guard depends on the client or inspects requests. Such paths must never reach another route. */
  readonly isRestricted: boolean
  /** The fields of every route for a host. */
  readonly fieldsOf: (host: string) => object
  /** Whether pods must not get the Authorization header. */
  readonly hidesPassword: boolean
  readonly poolTls: object | undefined
  /** Of authentication services. */
  readonly pools: readonly Draft[]
  readonly authProviders: { readonly basic: readonly Draft[]; readonly forward: readonly Draft[] } | undefined
}

const conflict = (annotation: string, other: string): MessageError =>
  new MessageError(kubernetesGuardMessages.conflict({ annotation, other }))
const unique = (drafts: readonly Draft[]): Draft[] => [...new Map(drafts.map((one) => [one.name, one])).values()]

function definedFields(fields: object): object | undefined {
  const entries = Object.entries(fields).filter(([, value]) => value !== undefined)
  return entries.length === 0 ? undefined : Object.fromEntries(entries)
}

/** Undefined: the Ingress has none. @param hosts of its routes. @throws MessageError if it must be blocked */
export function translateGuards(context: GuardContext, hosts: readonly string[]): Guards | undefined {
  const { annotations } = context
  refuseEmptyValues(context.ingress)
  const basic = basicProvider(context)
  const external = externalAuth(context)
  if (basic !== undefined && external !== undefined) throw conflict('auth-type', 'auth-url')
  const hasAuth = (basic ?? external) !== undefined
  const rateLimit = rateLimitOf(annotations)
  const restrictions = definedFields({
    access: accessOf(context, hasAuth, rateLimit !== undefined),
    rateLimit,
    waf: wafOf(annotations),
  })
  const fields = definedFields({
    ...restrictions,
    cors: corsOf(annotations),
    maxRequestBodyBytes: bodyLimitOf(annotations) || undefined,
  })
  const poolTls = backendTls(context)
  if (!hasAuth && (fields ?? poolTls) === undefined) return undefined
  const byHost = new Map(external === undefined ? [] : hosts.map((host) => [host, external(host)]))
  const forward = unique([...byHost.values()].map(({ provider }) => provider))
  return {
    isRestricted: hasAuth || restrictions !== undefined,
    fieldsOf: (host) => ({
      ...fields,
      ...(hasAuth && { auth: { provider: (basic ?? byHost.get(host)?.provider ?? forward[0]!).name } }),
    }),
    hidesPassword: basic !== undefined && hasProfile(context.input.settings),
    poolTls,
    pools: unique([...byHost.values()].map(({ pool }) => pool)),
    authProviders: hasAuth ? { basic: basic === undefined ? [] : [basic], forward } : undefined,
  }
}

function accessOf(context: GuardContext, hasAuth: boolean, hasRateLimit: boolean): object | undefined {
  const { annotations } = context
  const [allowed, alias] = ['allowlist-source-range', 'whitelist-source-range'].map((name) =>
    networksOf(annotations, name),
  )
  if (allowed !== undefined && alias !== undefined && allowed.join() !== alias.join())
    throw conflict('allowlist-source-range', 'whitelist-source-range')
  const isAlternative = choiceOf(annotations, 'satisfy', 'all', 'any') === 'any' && hasAuth
  const maxRequestsPerSource = countOf(annotations, 'limit-connections') || undefined
  return definedFields({
    [isAlternative ? 'authExempt' : 'allowSources']: allowed ?? alias,
    denySources: networksOf(annotations, 'denylist-source-range'),
    limitExempt: networksOf(annotations, 'limit-allowlist') ?? networksOf(annotations, 'limit-whitelist'),
    maxRequestsPerSource,
    limitGroup: hasRateLimit || maxRequestsPerSource !== undefined ? objectName(context.owner) : undefined,
    ...clientCertificate(context),
  })
}
