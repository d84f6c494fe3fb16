/** Self-registration: a server adds itself to a pool, renews its registration, and leaves. */
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { Static } from 'typebox'
import { verbatim } from '../../../../messages/en/common.ts'
import { discoveryMessages } from '../../../../messages/en/discovery.ts'
import { messageAt, type Message } from '../../../../messages/message.ts'
import { sourceDefaults, type DiscoverySource } from '../../../config/schema/discovery.ts'
import { readAddress } from '../../../config/values/address.ts'
import { durationMs, formatDuration, parseDuration } from '../../../config/values/duration.ts'
import { forbiddenAddress, foreignAddress, outsideNetworks } from '../../../traffic/discovery/registration/address.ts'
import {
  findRegistration,
  registrationKey,
  registrationLimits,
  registrationsByPool,
  registrationSourceOf,
  type Registration,
} from '../../../traffic/discovery/registration/store.ts'
import { recordLimits } from '../../../state/records.ts'
import { hasRole } from '../../../changes/authorization/principal.ts'
import { actorOf, clientAddress, identityOfRequest, registrationTopic } from '../../auth/guard.ts'
import { Pace, paceForOneself } from '../../auth/rate-limit.ts'
import { invalidField, problem } from '../../contract/problems.ts'
import { refused } from '../../contract/refusal.ts'
import {
  RegistrationBody,
  RegistrationParameter,
  RegistrationsParameter,
  RegistrationsView,
  RegistrationView,
} from '../../contract/schemas/registrations.ts'
import type { NodeContext } from '../../core/context.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { administratorPools } from '../../../changes/authorization/administrator-references.ts'
import { RegistrationWriter } from './registration-writer.ts'
import { apiMessages } from '../../../../messages/en/api.ts'

type Body = Static<typeof RegistrationBody>
type Requested = Pick<Registration, 'address' | 'port' | 'weight' | 'ttlMs'>

const orphanSweepMs = 5000

export function registrationRoutes(app: FastifyInstance, { context, log, local, now }: RouteOptions): void {
  const routes = routesOf(app, registrationTopic)
  const writer = new RegistrationWriter(context)
  const changeRate = new Pace(1000, 100)
  // A server in a restart loop must not push other entries out of the audit log.
  const auditRate = paceForOneself()
  const records = () => context.state().records('registrations')

  if (!local) {
    const sweep = (): void =>
      void writer
        .removeOrphans()
        .catch((error: unknown) => log('warn', 'old registrations were not removed', { error }))
    const timer = setInterval(sweep, orphanSweepMs).unref()
    app.addHook('onClose', async () => clearInterval(timer))
  }

  /** Undefined: the error response has been sent. The same holds for false from the functions below. */
  const sourceOf = (pool: string, reply: FastifyReply): DiscoverySource | undefined => {
    const document = context.state().active.expanded
    const source = registrationSourceOf(document, pool)
    if (source !== undefined) return source
    const exists = document.pools.some(({ name }) => name === pool)
    problem(reply, 'not-found', exists ? discoveryMessages.disabled({ pool }) : discoveryMessages.unknownPool({ pool }))
    return undefined
  }

  const mayChange = (reply: FastifyReply): boolean => {
    const retryAfterMs = changeRate.take(actorOf(reply.request, context).name, now())
    if (retryAfterMs > 0) problem(reply, 'too-many-requests', discoveryMessages.tooFast(), { retryAfterMs })
    return retryAfterMs === 0
  }

  /** Only administrators and their pool tokens may add servers to a pool that administrator-only settings use. */
  const mayJoin = (pool: string, reply: FastifyReply): boolean => {
    const { name, role, token } = identityOfRequest(reply.request)
    const user = token?.pool === undefined ? { role } : context.state().user(name)
    if (user !== undefined && hasRole(user, 'administrator')) return true
    const reference = administratorPools(context.state().active.expanded).get(pool)
    if (reference !== undefined) problem(reply, 'forbidden', apiMessages.administratorReference(reference))
    return reference === undefined
  }

  const store = async (key: string, registration: Registration | null, reply: FastifyReply): Promise<boolean> => {
    const result = await writer.write(key, registration)
    if (result.ok && result.outcome.code === 'ok') return true
    if (result.ok) problem(reply, 'overloaded', verbatim(messageAt(result.outcome, 'detail')), { retryAfterMs: 1000 })
    else refused(reply, result.refusal)
    return false
  }

  const audit = async (action: string, key: string, { address, port }: Requested, reply: FastifyReply) => {
    const actor = actorOf(reply.request, context)
    const detail = `${key} ${address.includes(':') ? `[${address}]` : address}:${port}`
    log('info', `${action} ${detail}`, { user: actor.name, from: actor.from })
    if (auditRate.take(actor.name, now()) === 0) await context.submit({ kind: 'audit', actor, action, detail })
  }

  /** Which limit a write of `key` would exceed. */
  const exceededLimit = (pool: string, key: string, token: string, source: DiscoverySource): Message | undefined => {
    const all = new Map<string, Registration>()
    for (const list of registrationsByPool(records()).values()) for (const one of list) all.set(one.key, one)
    for (const [pendingKey, one] of writer.pending) if (one !== null) all.set(pendingKey, one)
    if (!all.delete(key)) {
      const limit = source.maxMembers ?? sourceDefaults.maxMembers
      const prefix = registrationKey(pool, '')
      if ([...all.keys()].filter((other) => other.startsWith(prefix)).length >= limit)
        return discoveryMessages.poolFull({ pool, limit })
      if (all.size >= recordLimits.records) return discoveryMessages.clusterFull({ limit: recordLimits.records })
    }
    const limit = registrationLimits.perToken
    const isFull = token !== '' && [...all.values()].filter((one) => one.token === token).length >= limit
    return isFull ? discoveryMessages.tokenFull({ limit }) : undefined
  }

  routes.get(
    '/pools/:pool/registrations',
    {
      access: 'viewer',
      summary: 'List the servers that have registered in a pool',
      params: RegistrationsParameter,
      response: { 200: RegistrationsView },
    },
    ({ params: { pool } }, reply) => {
      if (sourceOf(pool, reply) === undefined) return reply
      const registrations = (registrationsByPool(records()).get(pool) ?? []).map((one) => viewOf(one.id, one))
      return { registrations: registrations.toSorted((a, b) => (a.id < b.id ? -1 : 1)) }
    },
  )

  routes.put(
    '/pools/:pool/registrations/:id',
    {
      access: 'operator',
      routine: true,
      needsLeader: true,
      summary: 'Register a server in a pool, or renew its registration',
      description: 'Repeat the request every third of the TTL. It creates no revision.',
      params: RegistrationParameter,
      body: RegistrationBody,
      response: { 200: RegistrationView, 201: RegistrationView },
    },
    async (request, reply) => {
      const { pool, id } = request.params
      const source = sourceOf(pool, reply)
      if (source === undefined) return reply
      const invalid = (field: string, message: Message): FastifyReply =>
        invalidField(reply, discoveryMessages.invalid(), field, message)
      const wanted = readRequest(request.body, clientAddress(request), source)
      if ('field' in wanted) return invalid(wanted.field, wanted.message)
      const key = registrationKey(pool, id)
      const token = identityOfRequest(request).token?.id ?? ''
      const before = findRegistration(records(), key)
      const isKnown = before?.address === wanted.address && before.port === wanted.port
      const isRenewal = isKnown && before.token === token
      if (!isRenewal) {
        if (!mayChange(reply) || !mayJoin(pool, reply)) return reply
        const forbidden = await refusedAddress(request, wanted.address, source, isKnown, context)
        if (forbidden !== undefined) return invalid('/address', forbidden)
        const exceeded = exceededLimit(pool, key, token, source)
        if (exceeded !== undefined) return problem(reply, 'registration-limit', exceeded)
      }
      const registration = { ...wanted, token, renewedEpochMs: Date.now() }
      if (!(await store(key, registration, reply))) return reply
      if (!isRenewal) await audit('member.register', key, wanted, reply)
      return reply.code(before === undefined ? 201 : 200).send(viewOf(id, registration))
    },
  )

  routes.delete(
    '/pools/:pool/registrations/:id',
    {
      access: 'operator',
      needsLeader: true,
      summary: 'Deregister a server',
      description: 'Its member drains. The request also succeeds if there is no such registration.',
      params: RegistrationParameter,
      response: { 204: { type: 'null' } },
    },
    async ({ params: { pool, id } }, reply) => {
      if (sourceOf(pool, reply) === undefined || !mayChange(reply)) return reply
      const key = registrationKey(pool, id)
      const before = findRegistration(records(), key)
      // Written even if this node has no such record: it may be behind the node that stored it.
      if (!(await store(key, null, reply))) return reply
      if (before !== undefined) await audit('member.deregister', key, before, reply)
      return reply.code(204).send()
    },
  )
}

function viewOf(id: string, { address, port, weight, ttlMs, renewedEpochMs }: Registration): RegistrationView {
  return { id, address, port, weight, ttlMs, renewedEpochMs }
}

/** Fills in the defaults and checks the request against the source. `caller` is empty on the unix socket. */
function readRequest(
  { address, port, weight = 1, ttl }: Body,
  caller: string,
  { networks = [], maxTtl = sourceDefaults.maxTtl }: DiscoverySource,
): Requested | { readonly field: string; readonly message: Message } {
  if (address === undefined && caller === '') return { field: '/address', message: discoveryMessages.addressRequired() }
  const read = readAddress(address ?? caller)
  if (!read.ok) return { field: '/address', message: discoveryMessages.notAnAddress() }
  const outside = outsideNetworks(read.address, networks)
  if (outside !== undefined) return { field: '/address', message: outside }
  const { minTtlMs, defaultTtlMs } = registrationLimits
  const ttlMs = ttl === undefined ? Math.min(defaultTtlMs, durationMs(maxTtl)) : (parseDuration(ttl) ?? 0)
  if (ttlMs < minTtlMs || ttlMs > durationMs(maxTtl))
    return { field: '/ttl', message: discoveryMessages.ttlRange({ min: formatDuration(minTtlMs), max: maxTtl }) }
  return { address: read.address, port, weight, ttlMs }
}

/** `isKnown`: the registration exists with this address and port, under another token. */
async function refusedAddress(
  request: FastifyRequest,
  address: string,
  { networks = [] }: DiscoverySource,
  isKnown: boolean,
  context: NodeContext,
): Promise<Message | undefined> {
  const forbidden = await forbiddenAddress(address, networks, ownAddresses(context))
  // Callers without a pool token can add any member to the pool anyway.
  if (forbidden !== undefined || isKnown || identityOfRequest(request).token?.pool === undefined) return forbidden
  return foreignAddress(address, networks, clientAddress(request))
}

/** The hosts of all nodes and witnesses, and the VIPs. */
function ownAddresses(context: NodeContext): string[] {
  const { membership, document } = context.state()
  const hosts = [...membership.voters, ...membership.learners]
    .flatMap(({ address, apiAddress }) => [address, apiAddress])
    .filter((address) => address !== '')
    .map((address) => address.replace(/:\d+$/, '').replace(/^\[|\]$/g, ''))
  return [...hosts, ...document.vips.map(({ address }) => address)]
}
