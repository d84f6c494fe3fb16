/** Runs the controller's plan without applying it, and reports the result for each object. */
import { generateKeyPairSync } from 'node:crypto'
import { rulesMessages } from '../../../../../messages/en/rules.ts'
import { textOf } from '../../../../../messages/message.ts'
import { Sealer } from '../../../../traffic/certificates/seal.ts'
import { atOnce } from '../../../../base/slices/steps.ts'
import { commandLevel } from '../../../../state/level.ts'
import { SecretReader } from '../controller/secrets.ts'
import { gatewaySecretKeys } from '../gateway/certificates.ts'
import { certificateName, gatewayKinds } from '../model/names.ts'
import {
  isIngressOfClass,
  keyOf,
  publishedAddresses,
  secretKeysOf,
  type ApiObject,
  type Ingress,
  type Secret,
  type Service,
} from '../model/objects.ts'
import type { Outcome, Plan, SecretState } from '../model/plan.ts'
import { planDocument } from '../plan/plan.ts'
import { adopt, type Objects } from './adoption.ts'
import { isForNginx, lostDefaults } from './defaults.ts'
import { lostGlobalGuards } from './global-guards.ts'
import type { ObjectSource, SourceKind } from './source.ts'
import { defaultTarget, type Target } from './target.ts'

const results = ['served', 'changed', 'unchecked', 'refused', 'blocked'] as const
type Result = (typeof results)[number]

interface CheckedObject {
  readonly kind: string
  readonly namespace: string
  readonly name: string
  readonly result: Result
  /** Empty without the operator's settings. */
  readonly addresses: readonly string[]
  readonly reasons: readonly string[]
}

export interface CheckReport {
  /** The worst come last, where a terminal shows them. */
  readonly objects: readonly CheckedObject[]
  readonly summary: Readonly<Record<Result, number>>
  readonly notes: readonly string[]
}

/**
 * @param classes the present classes of the objects that switch; undefined: all
 * @param configured undefined: a new controller, as `haechi kubernetes connect` creates it
 */
export async function checkObjects(
  source: ObjectSource,
  classes: readonly string[] | undefined,
  configured: Target | undefined,
): Promise<CheckReport> {
  const lists = new Map<SourceKind, readonly ApiObject[]>()
  for (const kind of ['Service', 'Ingress', 'Node', 'Namespace', ...gatewayKinds] as const)
    lists.set(kind, await source.list(kind))
  const listOf = (kind: SourceKind): readonly ApiObject[] => lists.get(kind) ?? []
  const target = configured ?? defaultTarget([...listOf('Service'), ...listOf('Gateway')])
  const found = new Set<string>()
  const adopted = adopt(listOf, target.settings, (name) => {
    found.add(name)
    return classes?.includes(name) ?? true
  })
  const { outcomes } = await plan(source, adopted, target)
  const ingresses = listOf('Ingress') as readonly Ingress[]
  const hasNginx = ingresses.some(isForNginx)
  const lostGuards = hasNginx ? lostGlobalGuards(await source.list('ConfigMap'), target.settings.policy) : []
  const differences = new Map(
    ingresses.map((one) => [
      keyOf(one),
      [...(isForNginx(one) ? lostGuards : []), ...lostDefaults(one, target.settings)],
    ]),
  )
  const objects = outcomes
    .filter(({ kind }) => kind !== 'GatewayClass')
    .map((outcome) => resultOf(outcome, configured !== undefined, differences))
  if (classes === undefined) objects.push(...unattachedRoutes(adopted, outcomes))
  objects.sort((a, b) => results.indexOf(a.result) - results.indexOf(b.result))
  const summary = { served: 0, changed: 0, unchecked: 0, refused: 0, blocked: 0 }
  for (const { result } of objects) summary[result]++
  const notes = [...source.notes]
  const names = [...found].sort().map((name) => (classes?.includes(name) === false ? `${name} (not selected)` : name))
  if (names.length > 0) notes.push(`Present classes: ${names.join(', ')}.`)
  for (const name of classes ?? []) if (!found.has(name)) notes.push(`No object has the class ${name}.`)
  if (hasNginx)
    notes.push(
      'Not checked: the ConfigMaps of ingress-nginx, except for the guards in those with its label. Move its other settings and TCP services yourself.',
    )
  if (configured === undefined)
    notes.push(
      'Address pools and the policy are checked only with --config. Without it, the check assumes `profile: ingress-nginx`.',
    )
  return { objects, summary, notes }
}

/** Plans again until every Secret and ConfigMap that the plan looks up has been read. */
async function plan(source: ObjectSource, objects: Objects, target: Target): Promise<Plan> {
  const secrets = await tlsSecrets(source, objects, target)
  const known = new Map<string, Secret | undefined>()
  for (;;) {
    const unread = new Map<string, Parameters<ObjectSource['get']>>()
    const referenced = (...reference: Parameters<ObjectSource['get']>): Secret | undefined => {
      const id = reference.join(' ')
      if (!known.has(id)) unread.set(id, reference)
      return known.get(id)
    }
    const result = atOnce(
      planDocument({ ...objects, ...target, secrets, referenced, level: commandLevel, ownAddresses: [] }),
    )
    if (unread.size === 0) return result
    for (const [id, reference] of unread) known.set(id, await source.get(...reference))
  }
}

async function tlsSecrets(
  source: ObjectSource,
  objects: Objects,
  { connection, settings }: Target,
): Promise<Map<string, SecretState>> {
  const reader = new SecretReader()
  // The reader seals each private key. Nothing is stored, so any key will do.
  const sealer = new Sealer(
    generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
  )
  const secrets = new Map<string, SecretState>()
  const keys = objects.ingresses.filter((one) => isIngressOfClass(one, settings.class)).flatMap(secretKeysOf)
  for (const key of new Set([...keys, ...gatewaySecretKeys({ ...objects, settings })])) {
    const secret = await source.get('Secret', key)
    const store = { name: certificateName(connection, key), stored: undefined, sealer }
    secrets.set(key, await reader.check(key, secret?.type === 'kubernetes.io/tls' ? secret : undefined, store))
  }
  return secrets
}

function resultOf(
  outcome: Outcome,
  hasAddressPool: boolean,
  differences: ReadonlyMap<string, readonly string[]>,
): CheckedObject {
  const { kind, object, state, isBlocked } = outcome
  const { namespace = '', name } = object.metadata
  const addresses = hasAddressPool ? outcome.addresses : []
  // ingress-nginx also redirects before it authenticates, so this warning is no difference.
  const skippedLogin = rulesMessages.redirectComesFirst({ field: 'auth' }).text
  const reasons = [...new Set(outcome.reasons.map((reason) => textOf(reason)))].filter((text) => text !== skippedLogin)
  const lost =
    addresses.length === 0 ? [] : publishedAddresses(object as Service).filter((one) => !addresses.includes(one))
  if (lost.length > 0) reasons.push(`the address changes from ${lost.join(', ')} to ${addresses.join(', ')}`)
  if (kind === 'Ingress' && state !== 'refused') reasons.push(...differences.get(keyOf(object))!)
  const served = reasons.length > 0 ? 'changed' : 'served'
  const byState = { served, partial: served, outdated: 'refused', refused: 'refused' } as const
  return { kind, namespace, name, result: isBlocked === true ? 'blocked' : byState[state], addresses, reasons }
}

function* unattachedRoutes({ gatewayApi }: Objects, outcomes: readonly Outcome[]): Generator<CheckedObject> {
  const planned = new Set(outcomes.map(({ kind, object }) => `${kind} ${keyOf(object)}`))
  for (const kind of gatewayKinds.filter((one) => one.endsWith('Route'))) {
    for (const route of gatewayApi[kind] ?? []) {
      const { namespace = '', name } = route.metadata
      if (!planned.has(`${kind} ${keyOf(route)}`))
        yield { kind, namespace, name, result: 'unchecked', addresses: [], reasons: ['its Gateway was not found'] }
    }
  }
}
