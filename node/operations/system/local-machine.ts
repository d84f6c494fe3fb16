/** Runs tasks on this machine, for a node or a witness. What needs root goes to the appliance's agent. */
import { hash, X509Certificate } from 'node:crypto'
import { uptime } from 'node:os'
import type { Readable } from 'node:stream'
import { loadCredentials } from '../../../consensus/identity/identity.ts'
import { verbatim } from '../../../messages/en/common.ts'
import { systemMessages } from '../../../messages/en/system.ts'
import { causeOf } from '../../../messages/message.ts'
import { AgentRefusal, askAgent, askForStream, hasAgent, NoAgent } from '../updates/agent.ts'
import { capture } from './capture.ts'
import { clockState } from './clock.ts'
import { lookUp, testConnection } from './probes.ts'
import { runPrograms } from './programs.ts'
import type { ApplianceSettings, SettingsReport } from './saved-settings.ts'
import type { ApplianceView, Diagnostic, DiagnosticResult, SystemView } from './schemas.ts'
import { decodeOutcome, failed, type Outcome, readBounded, type Task } from './task.ts'
import { DiskStalledError } from '../../base/disk/disk.ts'

const timeoutMs = 120_000
const concurrency: Partial<Record<Task['kind'], number>> = { diagnostic: 4, capture: 1, 'support-bundle': 1 }

export class LocalMachine {
  readonly #running = new Set<Task>()
  readonly #directory: string

  /** @param directory the data directory of the node or witness */
  constructor(directory: string) {
    this.#directory = directory
  }

  /** Never rejects. Without `bundle`, the support bundle is the agent's. */
  async run(task: Task, bundle?: () => Readable): Promise<Outcome> {
    const alike = [...this.#running].filter(({ kind }) => kind === task.kind)
    if (alike.length >= (concurrency[task.kind] ?? 16)) return failed('system-refused', systemMessages.busy())
    this.#running.add(task)
    try {
      return await perform(task, this.#directory, bundle)
    } catch (error) {
      const detail = verbatim(causeOf(error))
      if (error instanceof DiskStalledError) return failed('machine-unreachable', detail)
      if (error instanceof NoAgent)
        return (await hasAgent().catch(() => true))
          ? failed('machine-unreachable', detail)
          : failed('not-an-appliance', systemMessages.notAppliance())
      if (error instanceof AgentRefusal && error.code === 'invalid-request')
        return { failure: { code: error.code, detail, problems: error.problems } }
      return failed('system-refused', detail)
    } finally {
      this.#running.delete(task)
    }
  }
}

async function perform(task: Task, directory: string, bundle: (() => Readable) | undefined): Promise<Outcome> {
  switch (task.kind) {
    case 'status':
      return status()
    case 'settings':
      await askAgent('POST', '/system', { body: task.body, timeoutMs })
      return status()
    case 'report':
      return { value: await report(directory) }
    case 'replace':
      await askAgent('PUT', '/settings', { body: task.body, timeoutMs })
      return status()
    case 'confirm':
    case 'revert':
      await askAgent('POST', `/settings/${task.kind}`, { timeoutMs })
      return status()
    case 'restart':
    case 'power-off':
      await askAgent('POST', task.kind === 'restart' ? '/reboot' : '/power-off', { timeoutMs })
      return { value: { ok: true } }
    case 'diagnostic':
      return { value: await diagnose(task.body) }
    case 'capture':
      if (!(await hasAgent())) return capture(task.body)
      return decodeOutcome(await readBounded(await askForStream('POST', '/capture', { body: task.body, timeoutMs })))
    case 'support-bundle':
      return { file: await readBounded(bundle?.() ?? (await askForStream('POST', '/support-bundle', { timeoutMs }))) }
    default:
      return failed('invalid-request', systemMessages.badValue({ field: 'kind' }))
  }
}

async function status(): Promise<{ readonly value: SystemView }> {
  const appliance = (await hasAgent()) ? await askAgent<ApplianceView>('GET', '/system', { timeoutMs }) : null
  return {
    value: { uptimeSeconds: Math.round(uptime()), nowEpochMs: Date.now(), clock: await clockState(), appliance },
  }
}

async function report(directory: string): Promise<SettingsReport> {
  const view = await askAgent<{ settings: ApplianceSettings; trialRemainingMs: number | null }>('GET', '/settings')
  // A machine keeps its key for as long as it is a member.
  const key = new X509Certificate(loadCredentials(directory).certificate).publicKey
  return {
    installation: hash('sha256', key.export({ type: 'spki', format: 'der' })).slice(0, 8),
    settings: view.settings,
    isOnTrial: view.trialRemainingMs !== null,
    interfaces: await askAgent('GET', '/interfaces'),
  }
}

async function diagnose(body: Diagnostic): Promise<DiagnosticResult> {
  if (body.tool === 'dns') return lookUp(body)
  if (body.tool === 'tcp' || body.tool === 'tls') return testConnection(body)
  return (await hasAgent()) ? askAgent('POST', '/diagnostics', { body, timeoutMs }) : runPrograms(body)
}
