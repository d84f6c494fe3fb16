/** Runs sample requests through the proxy's own routing and script filter, on a transport that opens no socket. */
import { randomUUID } from 'node:crypto'
import { setImmediate } from 'node:timers/promises'
import { causeOf, coded, type Message } from '../../../../messages/message.ts'
import { indexSitePlans } from '../../../traffic/proxy/route/site-table.ts'
import { Verdict, type FilterFactory } from '../../../traffic/proxy/http/filter.ts'
import { Router } from '../../../traffic/proxy/http/router.ts'
import { StreamConnection } from '../../../traffic/proxy/listener/stream-connection.ts'
import { MemberPool } from '../../../traffic/proxy/listener/upstreams.ts'
import { compileMap } from '../../../traffic/proxy/maps/compile.ts'
import { poolsOf } from '../../../traffic/proxy/pool/pool-set.ts'
import { activateMaps } from '../../../traffic/proxy/runtime/maps.ts'
import { ListenerRuntime, Runtime } from '../../../traffic/proxy/runtime/runtime.ts'
import { errorCodes } from '../../../traffic/proxy/shared/error-codes.ts'
import { allocate, Shared } from '../../../traffic/proxy/shared/memory.ts'
import type { ConnectionOwner, Transport } from '../../../traffic/proxy/transport/transport.ts'
import { atOnce } from '../../../base/slices/steps.ts'
import { filtersByName } from '../../filters.ts'
import type { ScriptTestView } from '../api-schemas.ts'
import { failureMessage, type ScriptChannel, type ScriptReport } from '../filter/channel.ts'
import { workerScriptsOf } from '../filter/worker-scripts.ts'
import { scriptTrialMessages } from '../messages/trial-en.ts'
import { sendSample, serveMember, type Sample } from './peers.ts'
import { simulatedTable, type SimulatedMember } from './table.ts'
import { filterOrder } from '../../filter-order.ts'
import type { Revision } from '../../../config/revision/revision.ts'

export interface TrialWork {
  readonly documentText: string
  readonly code: ScriptChannel['state']
  readonly listener: string
  readonly samples: readonly Sample[]
}

/** The filters that need no service, secret or file. */
const simulatedFilters: ReadonlySet<string> = new Set<keyof typeof filtersByName>([
  'responseHeaderValues',
  'redirect',
  'cors',
  'listenerRuleRedirect',
  'listenerRuleResponse',
  'scripts',
  'routeRules',
  'redirectAfterRules',
  'respond',
  'rewriteLast',
  'poolMap',
  'scriptResponses',
  'setHeaders',
  'rewrite',
  'rewriteResponse',
  'removeHeaders',
  'replace',
])

/** A header that tells the forwarded request from subrequests. */
const marker = `x-${randomUUID()}`
const markForwarded: FilterFactory = () => ({
  onRequestHead(_exchange, head) {
    head.addLines(Buffer.from(`${marker}: 1\r\n`))
    return Verdict.continue
  },
})

const timeoutMs = 10_000

function noSockets(): never {
  throw new Error('a trial has no sockets')
}

export class Trial {
  readonly #router: Router
  readonly #members: ReadonlyMap<string, SimulatedMember>
  readonly #isSecure: boolean
  #sample: Sample | undefined
  #reports: ScriptReport[] = []
  #requests: {
    forwarded?: ScriptTestView['subrequests'][number]
    subrequests: ScriptTestView['subrequests'][number][]
  } = { subrequests: [] }

  /** @param name of an HTTP or HTTPS listener of the document */
  constructor({ expanded, effective }: Revision, name: string, code: TrialWork['code']) {
    const { maps = [], listeners } = expanded
    const settings = listeners.find((one) => one.name === name)!
    const { table, members } = simulatedTable(effective, settings)
    this.#members = members
    this.#isSecure = settings.protocol === 'https'
    const sizes = { codes: errorCodes, listeners: 1, routes: 1, pools: table.pools.length, members: members.size }
    const shared = new Shared(allocate(1, undefined, sizes, sizes), 0)
    const transport: Transport = {
      listen: noSockets,
      secure: noSockets,
      connect: (address, _port, owner) => this.#connect(address, owner),
    }
    const runtime = new Runtime(transport, shared, 'test', performance.now())
    runtime.sites = indexSitePlans(table.sites)
    const { channels } = runtime
    channels.setState('scripts', code)
    channels.setState(
      'maps',
      maps.map((map) => atOnce(compileMap(map))),
    )
    activateMaps(channels)
    channels.post = (channel, reports) => {
      if (channel === 'scripts') this.#reports.push(...(reports as ScriptReport[]))
    }
    const listener = new ListenerRuntime(table.listeners[0]!, poolsOf(table.pools, shared), runtime)
    const filters = filterOrder.filter((name) => simulatedFilters.has(name)).map((name) => filtersByName[name])
    this.#router = new Router(runtime, listener, new MemberPool(runtime), [...filters, markForwarded])
  }

  /** One sample at a time. */
  async run(sample: Sample): Promise<ScriptTestView> {
    const { runtime } = this.#router
    const { down = [] } = (this.#sample = sample)
    this.#requests = { subrequests: [] }
    for (const { pool, member, slot, isEnabled } of this.#members.values())
      runtime.shared.setHealth(
        slot,
        !isEnabled || down.includes(pool) || down.includes(`${pool}/${member}`) ? 'down' : 'up',
      )
    const client = this.#accept(sample)
    const timer = setTimeout(() => client.peer.destroy(new Error('timeout')), timeoutMs)
    let error: Message | undefined
    const response = await sendSample(client.peer, sample).catch((cause: unknown) => {
      error = scriptTrialMessages.incomplete({ cause: causeOf(cause) })
      return { status: 0, headers: [], body: '' }
    })
    clearTimeout(timer)
    client.close()
    await setImmediate()
    workerScriptsOf(runtime).flush()
    const reports = this.#reports.splice(0)
    const counters = new Map<string, number>()
    for (const report of reports) {
      if (report.lastFailure !== undefined) error = failureMessage(report.script, report.lastFailure)
      for (const [name, value] of report.counters) counters.set(name, (counters.get(name) ?? 0) + value)
    }
    return {
      ...this.#requests,
      response,
      logs: reports.flatMap(({ logs }) => logs.map(({ text }) => text)),
      counters: [...counters].map(([name, value]) => ({ name, value })),
      ...(error === undefined ? { error: '' } : coded('error', error)),
    }
  }

  #accept({ source = '192.0.2.1', secure = this.#isSecure, host }: Sample): StreamConnection {
    const { port } = this.#router.listener.plan
    const client = new StreamConnection(source, port)
    const serverName = host.replace(/:\d*$/, '').toLowerCase()
    if (secure)
      client.tls = { serverName, alpn: 'http/1.1', version: 'TLSv1.3', resumed: false, clientCertificate: undefined }
    client.serve(this.#router)
    return client
  }

  #connect(address: string, owner: ConnectionOwner): StreamConnection {
    const { pool, member } = this.#members.get(address)!
    const connection = new StreamConnection(address, 80)
    connection.owner = owner
    queueMicrotask(() => owner.connected(connection))
    serveMember(connection.peer, (received) => {
      const { response = {}, subrequests = [] } = this.#sample!
      const request = { pool, member, ...received, headers: received.headers.filter(({ name }) => name !== marker) }
      if (request.headers.length < received.headers.length) {
        this.#requests.forwarded = request
        return response
      }
      this.#requests.subrequests.push(request)
      return subrequests.find((one) => (one.pool ?? pool) === pool) ?? { status: 503 }
    })
    return connection
  }
}
