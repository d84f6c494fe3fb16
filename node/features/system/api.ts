/** Settings, restarts and diagnostics of any machine of the cluster. For administrators only, and audited. */
import { createHash } from 'node:crypto'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { Type } from 'typebox'
import type { Peer } from '../../../consensus/core/types.ts'
import { apiMessages } from '../../../messages/en/api.ts'
import { clauses, verbatim } from '../../../messages/en/common.ts'
import { systemMessages } from '../../../messages/en/system.ts'
import { messageAt } from '../../../messages/message.ts'
import { actorOf } from '../../api/auth/guard.ts'
import { problem } from '../../api/contract/problems.ts'
import { type RouteOptions, type Routes, routesOf } from '../../api/core/route-kit.ts'
import {
  CaptureRequest,
  type Diagnostic,
  diagnosticBodies,
  DiagnosticResult,
  SavedView,
  SettingsChange,
  SettingsRestore,
  SettingsRestoreView,
  SystemView,
  type Tool,
} from '../../operations/system/schemas.ts'
import { isSettingsReport } from '../../operations/system/saved-settings.ts'
import type { Outcome, Task } from '../../operations/system/task.ts'
import { Accepted, binary, ownBundle, settingsBodyLimit } from './api-relay.ts'
import { offersFor, planOffer } from './service/offers.ts'
import { SystemService } from './service/service.ts'
import { stopRisks } from './service/stop-risks.ts'

const toolSummaries: Readonly<Record<Tool, string>> = {
  ping: 'Ping a host from a machine',
  traceroute: 'Trace the route from a machine to a host',
  dns: 'Look up a name from a machine',
  tcp: 'Test a TCP connection from a machine',
  tls: 'Test a TLS connection from a machine',
  neighbours: 'Read the ARP and NDP tables of a machine',
  routes: 'Read the routing tables of a machine',
}

const nameOf = (request: FastifyRequest): string => (request.params as { machine: string }).machine

const params = Type.Object({ machine: Type.String({ description: 'The name of a node or witness.' }) })
const common = { access: 'administrator', params } as const
const response = { 200: SystemView }

type RunTask = (request: FastifyRequest, task: Task, values?: object) => Promise<Outcome>

/** Runs tasks on the machine that a request names. `values` go into the audit entry. */
interface MachineTasks {
  readonly machines: WeakMap<FastifyRequest, Peer>
  readonly run: (request: FastifyRequest, task: Task) => Promise<Outcome>
  readonly auditAndRun: RunTask
  readonly change: RunTask
}

export function systemRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'system')
  const tasks = machineTasksOf(app, options)
  addSettingsRoutes(routes, options, tasks)
  addPowerRoutes(routes, options, tasks)
  addDiagnosticRoutes(routes, tasks)
}

/** Also adds the hook that refuses requests for an unknown machine. */
function machineTasksOf(app: FastifyInstance, options: RouteOptions): MachineTasks {
  const { context, log } = options
  const machines = new WeakMap<FastifyRequest, Peer>()
  app.addHook('preHandler', async (request, reply) => {
    const { voters, learners } = context.state().membership
    const machine = [...voters, ...learners].find(({ id }) => id === nameOf(request))
    if (machine === undefined) return problem(reply, 'not-found', apiMessages.noNode({ name: nameOf(request) }))
    return void machines.set(request, machine)
  })
  const run = (request: FastifyRequest, task: Task): Promise<Outcome> =>
    context.services.get(SystemService).run(machines.get(request)!, task, () => ownBundle(options))

  /** Without a quorum only the node's log has the entry: the task may be what repairs the cluster. */
  async function audit(request: FastifyRequest, { kind }: Task, values: object = {}): Promise<void> {
    const actor = actorOf(request, context)
    const action = `system.${kind}`
    const fields = Object.entries(values).map(([name, value]) => `${name}=${JSON.stringify(value)}`)
    const detail = nameOf(request) + (fields.length === 0 ? '' : `: ${fields.join(' ')}`)
    const { ok } = await context.submit({ kind: 'audit', actor, action, detail: detail.slice(0, 4000) })
    log('info', action, { user: actor.name, from: actor.from, detail, recorded: ok })
  }

  async function auditAndRun(request: FastifyRequest, task: Task, values?: object): Promise<Outcome> {
    await audit(request, task, values)
    return run(request, task)
  }

  /** A refused change is not audited. One without a response is, because it may have cut the connection itself. */
  async function change(request: FastifyRequest, task: Task, values?: object): Promise<Outcome> {
    const outcome = await run(request, task)
    if (outcome.failure === undefined) {
      const { settings } = context.services.get(SystemService)
      await Promise.all([audit(request, task, values), settings.collect([machines.get(request)!])])
    } else if (outcome.failure.code === 'machine-unreachable')
      await audit(request, task, { outcome: 'unknown', ...values })
    return outcome
  }

  return { machines, run, auditAndRun, change }
}

function addSettingsRoutes(routes: Routes, { context }: RouteOptions, { machines, run, change }: MachineTasks): void {
  routes.get(
    '/system/:machine',
    { ...common, routine: true, summary: 'Settings, uptime and clock of a machine', response },
    async (request, reply) => sendValue(reply, await run(request, { kind: 'status' })),
  )

  routes.patch(
    '/system/:machine',
    {
      ...common,
      // An ssh key gives root access, and with it every topic.
      byToken: 'unconfined',
      summary: 'Change settings of an appliance',
      description:
        'Omitted fields are kept. A change of DNS or routes is reverted after 60 seconds unless it is confirmed. So is the removal of the last ssh key, which turns ssh off.',
      bodyLimit: settingsBodyLimit,
      body: SettingsChange,
      response,
    },
    async (request, reply) => {
      const { sshKeys, ...rest } = request.body
      const values = { ...(sshKeys !== undefined && { sshKeys: sshKeys.map(fingerprintOf) }), ...rest }
      return sendValue(reply, await change(request, { kind: 'settings', body: request.body }, values))
    },
  )

  routes.get(
    '/system/:machine/saved',
    {
      ...common,
      routine: true,
      summary: 'Saved settings of other and former appliances, which this machine can take over',
      description:
        'The cluster keeps the settings of its appliances and of the last 32 former ones, up to 512 KiB each.',
      response: { 200: Type.Array(SavedView) },
    },
    (request) => offersFor(nameOf(request), context.state()),
  )

  routes.post(
    '/system/:machine/restore',
    {
      ...common,
      byToken: 'unconfined',
      summary: 'Apply the saved settings of the machine that this one replaces',
      description: 'If the network changes, all settings are reverted after 60 seconds unless they are confirmed.',
      querystring: Type.Object({ dryRun: Type.Optional(Type.Boolean()) }, { additionalProperties: false }),
      body: SettingsRestore,
      response: { 200: SettingsRestoreView },
    },
    async (request, reply) => {
      const report = await run(request, { kind: 'report' })
      if (report.failure !== undefined) return sendValue(reply, report)
      if (!isSettingsReport(report.value))
        return problem(reply, 'system-refused', systemMessages.badValue({ field: 'settings' }))
      const plan = planOffer(machines.get(request)!, report.value, request.body, context.state())
      if (plan === undefined)
        return problem(
          reply,
          'not-found',
          systemMessages.noSavedSettings({ name: request.body.from ?? nameOf(request) }),
        )
      const { settings, ...view } = plan
      if (request.query.dryRun === true) return view
      const [obstacle] = view.obstacles
      if (obstacle !== undefined) return problem(reply, 'system-refused', verbatim(messageAt(obstacle, 'text')))
      const values = {
        from: view.from,
        sshKeys: settings.ssh.keys.map(fingerprintOf),
        changed: view.changes.map(({ field }) => field),
      }
      const outcome = await change(request, { kind: 'replace', body: settings }, values)
      return sendValue(reply, { ...outcome, value: { ...view, system: outcome.value } })
    },
  )

  for (const [kind, summary] of [
    ['confirm', 'Keep the settings that are on trial'],
    ['revert', 'Return to the previous settings now'],
  ] as const) {
    routes.post(`/system/:machine/${kind}`, { ...common, summary, response }, async (request, reply) =>
      sendValue(reply, await change(request, { kind })),
    )
  }
}

function addPowerRoutes(routes: Routes, { context }: RouteOptions, { run, auditAndRun }: MachineTasks): void {
  for (const [kind, summary] of [
    ['restart', 'Restart an appliance'],
    ['power-off', 'Power off an appliance'],
  ] as const) {
    routes.post(
      `/system/:machine/${kind}`,
      {
        ...common,
        summary,
        description: 'A node hands over its VIPs and drains first. Refused without `force` if traffic would suffer.',
        body: Type.Object({ force: Type.Optional(Type.Boolean()) }, { additionalProperties: false }),
        response: { 200: Accepted },
      },
      async (request, reply) => {
        const status = await run(request, { kind: 'status' })
        if (status.failure !== undefined) return sendValue(reply, status)
        if ((status.value as SystemView).appliance === null)
          return problem(reply, 'not-an-appliance', systemMessages.notAppliance())
        const name = nameOf(request)
        const risks = request.body.force === true ? [] : stopRisks(name, context.overview(false), context.state())
        if (risks.length > 0)
          return problem(reply, 'would-interrupt', systemMessages.wouldInterrupt({ name, cause: clauses(risks) }))
        return sendValue(reply, await auditAndRun(request, { kind }, request.body))
      },
    )
  }
}

function addDiagnosticRoutes(routes: Routes, { auditAndRun }: MachineTasks): void {
  for (const [tool, summary] of Object.entries(toolSummaries)) {
    routes.post(
      `/system/:machine/diagnostics/${tool}`,
      { ...common, summary, body: diagnosticBodies[tool as Tool], response: { 200: DiagnosticResult } },
      async (request, reply) => {
        const body = { tool, ...request.body } as Diagnostic
        return sendValue(reply, await auditAndRun(request, { kind: 'diagnostic', body }, body))
      },
    )
  }

  routes.post(
    '/system/:machine/capture',
    {
      ...common,
      // Packets can contain credentials.
      byToken: 'unconfined',
      summary: 'Capture packets on a machine',
      description: 'At most 16 MiB. The header X-Haechi-Capture has `packets`, `dropped` and `truncated` as JSON.',
      body: CaptureRequest,
      response: binary('application/vnd.tcpdump.pcap'),
    },
    async (request, reply) => {
      const outcome = await auditAndRun(request, { kind: 'capture', body: request.body }, request.body)
      if (outcome.failure === undefined) void reply.header('x-haechi-capture', JSON.stringify(outcome.value))
      return sendFile(reply, outcome, `capture-${nameOf(request)}`, 'pcap')
    },
  )

  routes.get(
    '/system/:machine/support-bundle',
    { ...common, summary: 'Download the support bundle of a machine', response: binary('application/gzip') },
    async (request, reply) =>
      sendFile(reply, await auditAndRun(request, { kind: 'support-bundle' }), `support-${nameOf(request)}`, 'tar.gz'),
  )
}

function sendValue(reply: FastifyReply, { failure, value }: Outcome): FastifyReply {
  if (failure === undefined) return reply.send(value)
  const { code, detail, problems = [] } = failure
  return problem(reply, code, detail, problems.length === 0 ? {} : { problems })
}

function sendFile(reply: FastifyReply, outcome: Outcome, name: string, extension: 'pcap' | 'tar.gz'): FastifyReply {
  if (outcome.failure !== undefined) return sendValue(reply, outcome)
  const time = new Date().toISOString().slice(0, 19).replaceAll(':', '')
  return reply
    .type(extension === 'pcap' ? 'application/vnd.tcpdump.pcap' : 'application/gzip')
    .header('content-disposition', `attachment; filename="haechi-${name}-${time}Z.${extension}"`)
    .send(outcome.file)
}

/** As `ssh-keygen -l` prints it. Quoted options before the key are skipped. */
function fingerprintOf(line: string): string {
  const key = / (AAAA[\w+/]+)/.exec(line.replaceAll(/"(?:\\"|\\(?!")|[^"\\])*"/g, ''))?.[1] ?? ''
  return `SHA256:${createHash('sha256').update(key, 'base64').digest('base64').replace('=', '')}`
}
