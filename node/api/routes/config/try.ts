/**
 * Tests before and after a change: whether an address can become a VIP, a member responds, or a request passes a
 * listener. They run on the node that is asked, where the traffic will originate.
 *
 * An operator could learn the same from a health check. To be no faster as a network scanner, this needs the operator
 * role, takes one target at a time and few per minute, reveals no more than a health check, and is logged.
 */
import { networkInterfaces } from '../../../../libc/last-known.ts'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { apiMessages } from '../../../../messages/en/api.ts'
import { coded, type Message, messageAt } from '../../../../messages/message.ts'
import { parseHostPort } from '../../../../consensus/transport/address.ts'
import { kindOf, readAddress } from '../../../config/values/address.ts'
import { validateInput } from '../../../config/typed.ts'
import { administratorCertificates } from '../../../changes/authorization/administrator-references.ts'
import { claimant } from './address-probe.ts'
import { clientAddress, identityOfRequest } from '../../auth/guard.ts'
import { Pace } from '../../auth/rate-limit.ts'
import { isDisabled } from '../../../config/schema/effective.ts'
import { invalidField, problem } from '../../contract/problems.ts'
import type { NodeContext } from '../../core/context.ts'
import { type RouteOptions, type Routes, routesOf } from '../../core/route-kit.ts'
import {
  TestRequestBody,
  TestRequestView,
  TriedMemberView,
  TryMemberBody,
  VipAddressBody,
  VipAddressView,
} from '../../contract/schemas/try.ts'
import { addressOf, sendTestRequest } from './trial-request.ts'
import type {
  TestRequestView as TestRequestViewType,
  TriedMemberView as TriedMemberViewType,
  VipAddressView as VipAddressViewType,
} from '../../contract/types.ts'
import { judgeVipAddress, networksFor, type Surroundings } from './vip-address.ts'
import { featureRules } from '../../../config/feature-rules.ts'
import { isUnixAddress } from '../../../config/values/unix-address.ts'
import { addressMessages } from '../../../../messages/en/address.ts'
import { hasRole } from '../../../changes/authorization/principal.ts'

/** Why a listener cannot be tested, by its protocol. */
const notTestable: Record<string, Message> = Object.assign(
  { udp: apiMessages.udpNotTestable() },
  ...featureRules.map((rules) => rules.notTestable),
)

/** The rate limit per user: this many tests at once, then one per interval. */
const burst = 30
const everyMs = 500
/** The most concurrent tests on this node, for all users. */
const maxConcurrentTests = 16
/** The timeout of one test. */
const testTimeoutMs = 5000

/** Runs a test within the rate and concurrency limits. Undefined if an error response was sent. */
type TestLimiter = <T>(
  request: FastifyRequest,
  reply: FastifyReply,
  what: string,
  run: () => Promise<T>,
) => Promise<T | undefined>

export function tryRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'configuration')
  const runLimited = createTestLimiter(options)
  addMemberTest(routes, options.context, runLimited)
  addVipAddressTest(routes, options.context, runLimited)
  addRequestTest(routes, options.context, runLimited)
}

function createTestLimiter({ log, now }: RouteOptions): TestLimiter {
  const rateLimit = new Pace(burst, everyMs)
  let running = 0
  return async (request, reply, what, run) => {
    const { name } = identityOfRequest(request)
    const waitMs = running >= maxConcurrentTests ? 1000 : rateLimit.take(name, now())
    if (waitMs > 0) {
      problem(reply, 'too-many-requests', apiMessages.tooManyTrials(), { retryAfterMs: waitMs })
      return undefined
    }
    log('info', 'tried', { user: name, from: clientAddress(request), what })
    running++
    try {
      return await run()
    } finally {
      running--
    }
  }
}

function addMemberTest(routes: Routes, context: NodeContext, runLimited: TestLimiter): void {
  routes.post(
    '/try/member',
    {
      access: 'operator',
      summary: 'Probe a server once from this node, as the health check of a pool would',
      description:
        'The pool need not be in the configuration. The probe uses its one member, `healthCheck`, `tls`, `protocol` and `sendProxyProtocol`.',
      body: TryMemberBody,
      response: { 200: TriedMemberView },
    },
    async (request, reply): Promise<TriedMemberViewType | FastifyReply> => {
      const checked = validateInput({ haechi: 1, pools: [request.body.pool] })
      if (!checked.ok) {
        const problems = checked.problems.map((fault) => ({
          ...fault,
          field: fault.field.replace(/^\/pools\/0/, '/pool'),
        }))
        return problem(reply, 'invalid-request', apiMessages.invalidPool(), { problems })
      }
      const pool = checked.document.pools[0]!
      const [member, other] = pool.members
      if (member === undefined || other !== undefined) {
        return invalidField(reply, apiMessages.oneMemberOnly(), '/pool/members', apiMessages.mustHaveOneMember())
      }
      const name = pool.tls?.certificate ?? ''
      const field = administratorCertificates(context.state().active.expanded).get(name)
      if (field !== undefined && !hasRole(identityOfRequest(request), 'administrator'))
        return problem(reply, 'forbidden', apiMessages.administratorReference({ name, field }))
      if (isUnixAddress(member.address) && !hasRole(identityOfRequest(request), 'administrator'))
        return problem(reply, 'forbidden', addressMessages.socketForbidden())
      const { healthCheck } = pool
      const what = `${healthCheck.type} ${healthCheck.address ?? member.address} port ${member.checkPort ?? healthCheck.port ?? member.port}`
      const result = await runLimited(request, reply, what, () => context.tryMember(pool, member, testTimeoutMs))
      if (result === undefined) return reply
      return {
        node: context.selfId,
        ok: result.success,
        ...coded('detail', messageAt(result, 'detail')),
        durationMs: Math.round(result.durationMs * 10) / 10,
      }
    },
  )
}

function addVipAddressTest(routes: Routes, context: NodeContext, runLimited: TestLimiter): void {
  routes.post(
    '/try/vip-address',
    {
      access: 'operator',
      summary: 'Whether an address can become a VIP, as far as this node can tell',
      description:
        'Without an address, lists the networks of this node that can contain a VIP. With one, also probes for an address conflict.',
      body: VipAddressBody,
      response: { 200: VipAddressView },
    },
    async (request, reply): Promise<VipAddressViewType | FastifyReply> => {
      const inUse = addressesInUse(context)
      const view = {
        node: context.selfId,
        networks: networksFor(inUse),
        interface: '',
        obstacle: '',
        by: '',
        asked: false,
      } as const
      const { address: text = '' } = request.body
      if (text === '') return view
      const read = readAddress(text)
      if (!read.ok)
        return invalidField(
          reply,
          apiMessages.invalidAddress({ expected: messageAt(read, 'expected') }),
          '/address',
          apiMessages.expected({ expected: messageAt(read, 'expected') }),
        )
      const { address } = read
      const judged = judgeVipAddress(address, inUse)
      if (judged.obstacle !== '' || inUse.onLoopback) return { ...view, ...judged }
      const claimed = await runLimited(request, reply, `who has ${address}`, () => claimant(address, judged.interface))
      if (claimed === undefined) return reply
      return {
        ...view,
        ...judged,
        asked: claimed.asked,
        ...(claimed.mac === '' ? {} : { obstacle: 'taken', by: claimed.mac }),
      }
    },
  )
}

function addRequestTest(routes: Routes, context: NodeContext, runLimited: TestLimiter): void {
  routes.post(
    '/try/request',
    {
      access: 'operator',
      needsActive: true,
      summary: 'Send one request through an active listener, as a client would',
      description:
        'It goes through the VIP to whichever node holds it. Of several addresses, it uses the one in `host`, or else the first. tcp: a connection, which has to stay open for half a second. udp: not possible.',
      body: TestRequestBody,
      response: { 200: TestRequestView },
    },
    async (request, reply): Promise<TestRequestViewType | FastifyReply> => {
      const { listener: name, host = '', path = '/' } = request.body
      const document = context.state().active.expanded
      const listener = document.listeners.find((one) => one.name === name)
      const address = listener === undefined ? undefined : addressOf(document, listener, host)
      if (listener === undefined || address === undefined)
        return problem(reply, 'not-found', apiMessages.noListener({ name: JSON.stringify(name) }))
      if (isDisabled(listener)) {
        const cause = apiMessages.listenerDisabled({ name: listener.name })
        return invalidField(reply, cause, '/listener', cause)
      }
      const detail = notTestable[listener.protocol]
      if (detail !== undefined) {
        return invalidField(reply, detail, '/listener', apiMessages.hasProtocol({ protocol: listener.protocol }))
      }
      const result = await runLimited(request, reply, `a request through listener ${name}`, () =>
        sendTestRequest({
          address,
          listener,
          host,
          path,
          memberQuestion: context.memberQuestion,
          timeoutMs: testTimeoutMs,
        }),
      )
      return result === undefined ? reply : { node: context.selfId, address, port: listener.port, ...result }
    },
  )
}

/** The addresses of this machine, the cluster's nodes and its VIPs. */
function addressesInUse(context: NodeContext): Surroundings {
  const { vips } = context.state().document
  const members = context
    .overview(false)
    .nodes.map(({ id, address }) => ({ id, address: parseHostPort(address)?.host ?? '' }))
  const own = Object.entries(networkInterfaces()).flatMap(([name, addresses = []]) =>
    addresses.flatMap(({ address, cidr }) => {
      // With a label (`eth0:1`) the interface is what stands before the colon.
      const found = {
        interface: name.replace(/:.*/, ''),
        address: address.replace(/%.*/, ''),
        prefixLength: Number(cidr?.split('/')[1]),
      }
      return cidr === null || vips.some((vip) => vip.address === found.address) ? [] : [found]
    }),
  )
  const self = members.find(({ id }) => id === context.selfId)?.address ?? ''
  const read = readAddress(self)
  return { own, members, vips, onLoopback: read.ok && kindOf(read.address) === 'loopback' }
}
