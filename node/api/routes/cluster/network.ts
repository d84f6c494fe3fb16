/**
 * Interfaces, bonds and VLANs of the appliance that this node runs on. Its agent validates and applies the settings,
 * and reverts them unless they are confirmed in time. They are not part of the replicated configuration.
 */
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { Type } from 'typebox'
import { verbatim } from '../../../../messages/en/common.ts'
import { causeOf, coded, type Message, messageAt } from '../../../../messages/message.ts'
import { applianceMessages } from '../../../../messages/en/appliance.ts'
import { parseHostPort } from '../../../../consensus/transport/address.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import { usesSlaac } from '../../../config/values/gateways.ts'
import { same } from '../../../config/values/same.ts'
import { CodedMessage } from '../../../observe/schema-kit.ts'
import { readAddress } from '../../../config/values/address.ts'
import { AgentRefusal, askAgent, NoAgent } from '../../../operations/updates/agent.ts'
import { actorOf, clientAddress } from '../../auth/guard.ts'
import {
  type InterfaceState,
  type MachineNetwork,
  type NetworkView,
  settingsOfInterface,
} from '../../contract/network-types.ts'
import { problem } from '../../contract/problems.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { type Destination, gatewayWarnings } from './network-gateways.ts'
import { checkedFields, roleLockout, sourceLockout } from './network-lockout.ts'

interface AgentSettings extends Pick<NetworkView, 'problems' | 'trialRemainingMs'> {
  readonly settings: { readonly network: MachineNetwork }
}

const networkOptions = {
  additionalProperties: true,
  description:
    'The `network` section of haechi.yaml: cards, bonds, vlans, allowedSources, dns and search (docs/reference/seed.md).',
}

const response = {
  200: Type.Object({
    node: Type.String(),
    network: Type.Object({}, networkOptions),
    interfaces: Type.Array(
      Type.Object({
        name: Type.String(),
        mac: Type.String(),
        hasLink: Type.Boolean(),
        bond: Type.Optional(Type.String()),
        addresses: Type.Array(Type.String()),
      }),
    ),
    problems: Type.Array(Type.String()),
    warnings: Type.Optional(Type.Array(Type.Object({ text: Type.String(), textCoded: CodedMessage }))),
    trialRemainingMs: Type.Union([Type.Number(), Type.Null()]),
  }),
}

/** The agent starts on demand and waits for systemd-networkd. */
const timeoutMs = 120_000

export function networkRoutes(app: FastifyInstance, { context, log }: RouteOptions): void {
  const routes = routesOf(app, 'network')
  const config = { access: 'administrator', takesLong: true } as const

  /** The last settings that were tried here. */
  let trial: { readonly network: MachineNetwork; readonly warnings: readonly Message[] } | undefined

  async function viewOf({ settings: { network }, problems, trialRemainingMs }: AgentSettings): Promise<NetworkView> {
    const interfaces = await askAgent<InterfaceState[]>('GET', '/interfaces')
    const view = { node: context.selfId, network, interfaces, problems, trialRemainingMs }
    const warnings = trialRemainingMs !== null && same(trial?.network, network) ? (trial?.warnings ?? []) : []
    return warnings.length === 0 ? view : { ...view, warnings: warnings.map((one) => coded('text', one)) }
  }

  async function warningsOf(before: MachineNetwork, after: MachineNetwork): Promise<Message[]> {
    const { voters, learners } = context.state().membership
    const destinations: Destination[] = [...voters, ...learners]
      .filter(({ id }) => id !== context.selfId)
      .map(({ id, address }) => ({ name: id, address: parseHostPort(address)?.host }))
    for (const { name, members } of (await context.overviewInSlices(false)).pools)
      for (const { address } of members) destinations.push({ name, address })
    const leased = (await askAgent<InterfaceState[]>('GET', '/interfaces')).flatMap((state) => {
      const one = settingsOfInterface(after, state)
      return one !== undefined && (one.dhcp === true || usesSlaac(one)) ? state.addresses : []
    })
    return inSlices(gatewayWarnings(before, after, leased, destinations))
  }

  /** The change stands even without a quorum to record it: it may be the repair of the cluster's network. */
  async function record(
    request: FastifyRequest,
    action: string,
    { network }: AgentSettings['settings'],
  ): Promise<void> {
    const actor = actorOf(request, context)
    const names = [
      ...network.cards.map(({ card, mac }) => mac ?? `card${card}`),
      ...(network.bonds ?? []).map(({ bond }) => `bond${bond}`),
      ...(network.vlans ?? []).map(({ parent, id }) => `${parent}.${id}`),
    ]
    const detail = `${context.selfId}: ${names.join(', ')}`.slice(0, 500)
    const { ok } = await context.submit({ kind: 'audit', actor, action, detail })
    log('info', action, { user: actor.name, from: actor.from, detail, recorded: ok })
  }

  routes.get(
    '/network',
    { ...config, summary: 'Interfaces, bonds and VLANs of this appliance', response },
    (_request, reply) => withAgent(reply, async () => viewOf(await askAgent('GET', '/settings'))),
  )

  routes.put(
    '/network',
    {
      ...config,
      summary: 'Try new network settings on this appliance',
      description: 'The previous settings return after 60 seconds unless POST /network/confirm keeps the new ones.',
      body: Type.Object(checkedFields, networkOptions),
      response,
    },
    (request, reply) =>
      withAgent(reply, async () => {
        const { settings } = await askAgent<AgentSettings>('GET', '/settings')
        const { voters, learners } = context.state().membership
        const self = [...voters, ...learners].find(({ id }) => id === context.selfId)
        const own = [self?.address, self?.apiAddress]
          .flatMap((address) => parseHostPort(address ?? '')?.host ?? [])
          .find((host) => mentions(settings.network, host) && !mentions(request.body as object, host))
        if (own !== undefined) {
          const message = applianceMessages.keepAdvertisedAddress({ address: own })
          return problem(reply, 'network-refused', message)
        }
        const network = request.body as object as Partial<MachineNetwork>
        const peers = [...voters, ...learners].filter((peer) => peer !== self)
        const lockout =
          roleLockout(network, await askAgent('GET', '/interfaces'), self?.apiAddress ?? '') ??
          sourceLockout(network, clientAddress(request), peers)
        if (lockout !== undefined) return problem(reply, 'network-refused', lockout)
        const body = { ...settings, network }
        const tried = await askAgent<AgentSettings>('PUT', '/settings', { body, timeoutMs })
        if (tried.trialRemainingMs === null) return await viewOf(tried)
        trial = {
          network: tried.settings.network,
          warnings: await warningsOf(settings.network, tried.settings.network),
        }
        await record(request, 'network.try', tried.settings)
        return await viewOf(tried)
      }),
  )

  for (const { verb, summary } of [
    { verb: 'confirm', summary: 'Keep the network settings that are on trial' },
    { verb: 'revert', summary: 'Return to the previous network settings now' },
  ]) {
    routes.post(`/network/${verb}`, { ...config, summary, response }, (request, reply) =>
      withAgent(reply, async () => {
        const ended = await askAgent<AgentSettings>('POST', `/settings/${verb}`, { timeoutMs })
        await record(request, `network.${verb}`, ended.settings)
        return await viewOf(ended)
      }),
    )
  }
}

/** Whether an interface has `address` as a fixed one. `network` has not been validated yet. */
function mentions(network: object, address: string): boolean {
  const listed = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : [])
  return Object.values(network)
    .flatMap(listed)
    .flatMap((entry) => listed((entry as { addresses?: unknown } | null)?.addresses))
    .map((text) => readAddress(String(text).split('/')[0]!))
    .some((read) => read.ok && read.address === address)
}

async function withAgent<T>(reply: FastifyReply, act: () => Promise<T>): Promise<T | FastifyReply> {
  try {
    return await act()
  } catch (error) {
    if (error instanceof NoAgent) {
      return problem(reply, 'not-an-appliance', applianceMessages.networkUnavailable({ cause: causeOf(error) }))
    }
    if (!(error instanceof AgentRefusal)) throw error
    if (error.problems.length === 0) return problem(reply, 'network-refused', verbatim(causeOf(error)))
    const problems = error.problems.map((one) => ({
      field: one.field.replace(/^\/network/, ''),
      ...coded('message', messageAt(one, 'message')),
    }))
    return problem(reply, 'invalid-request', applianceMessages.invalidNetwork(), { problems })
  }
}

/** Why this machine's interface roles do not allow a console at `apiAddress`. Undefined if it is no appliance. */
export async function consoleObstacle(apiAddress: string): Promise<Message | undefined> {
  try {
    const { settings } = await askAgent<AgentSettings>('GET', '/settings')
    return roleLockout(settings.network, await askAgent('GET', '/interfaces'), apiAddress)
  } catch (error) {
    if (error instanceof NoAgent) return undefined
    throw error
  }
}
