/** Gives the workers the compiled scripts, and turns their reports into log lines, metrics and an alarm. */
import { coded } from '../../../../messages/message.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import type { Log } from '../../../observe/node-log/log.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { NodeTrouble } from '../../../observe/report.ts'
import type { ServiceChannel } from '../../../traffic/proxy/control/channels.ts'
import type { Service, ServiceContext } from '../../../services/context.ts'
import { waitingDisk } from '../../../base/disk/disk.ts'
import { mapSteps, type Steps } from '../../../base/slices/steps.ts'
import { compileAccepted } from '../engine/compile.ts'
import type { ScriptFailure } from '../engine/host.ts'
import { findWasmFile, preloadWasm } from '../engine/quickjs.ts'
import { addToCounter, failureMessage, type ScriptChannel, type ScriptReport } from '../filter/channel.ts'
import { scriptLimits } from '../limits.ts'
import { addonFile, loadAddon } from '../watchdog/watchdog.ts'

/** The alarm ends this long after the last failure, or when the script is changed. */
const alarmMs = 300_000

interface ScriptStatus {
  readonly source: string
  readonly code: string | ScriptFailure
  readonly counters: Map<string, number>
  calls: number
  failures: number
  failed?: { readonly failure: ScriptFailure; readonly atMs: number }
}

export class ScriptService implements Service {
  readonly #channel: ServiceChannel<ScriptChannel>
  readonly #log: Log
  #scripts = new Map<string, ScriptStatus>()

  constructor({ channels, log }: Pick<ServiceContext, 'channels' | 'log'>) {
    this.#log = log
    this.#channel = channels.get('scripts')
    this.#channel.onMessage = (_worker, reports) => reports.forEach((report) => this.#onReport(report))
    preloadWasm()
  }

  async probeFiles({ scripts = [] }: Pick<EffectiveDocument, 'scripts'>): Promise<void> {
    if (scripts.length === 0 || this.#scripts.size > 0) return
    await waitingDisk.probe(addonFile)
    await waitingDisk.probe(findWasmFile())
  }

  *prepare({ scripts = [] }: Pick<EffectiveDocument, 'scripts'>): Steps {
    yield* mapSteps(scripts, ({ source }) => compileAccepted(source))
  }

  configure({ scripts = [] }: Pick<EffectiveDocument, 'scripts'>): void {
    const before = this.#scripts
    const changed = scripts.filter(({ name, source }) => before.get(name)?.source !== source)
    if (changed.length === 0 && scripts.length === before.size) return
    if (before.size === 0 && loadAddon() === undefined)
      this.#log(
        'warn',
        `the watchdog addon is not available: scripts are slower, and one call may block a worker for ${scriptLimits.hardElapsedMs} ms; install g++, then restart a clone, or pack Haechi on this machine and install that tarball`,
      )
    this.#scripts = new Map([...before].filter(([name]) => scripts.some((script) => script.name === name)))
    for (const { name, source } of changed)
      this.#scripts.set(name, { source, code: compileAccepted(source), counters: new Map(), calls: 0, failures: 0 })
    // The workers use the previous table for a moment longer, and it may name a removed script.
    this.#channel.publish(new Map([...before, ...this.#scripts].map(([name, { code }]) => [name, code])))
  }

  #onReport({ script, calls, failures, lastFailure, counters, logs, droppedLogs }: ScriptReport): void {
    for (const { level, text } of logs) this.#log(level, `script ${script}: ${text}`)
    if (droppedLogs > 0) this.#log('warn', `script ${script}: ${droppedLogs} log lines were dropped`)
    const status = this.#scripts.get(script)
    if (status === undefined) return
    status.calls += calls
    status.failures += failures
    for (const [name, amount] of counters) addToCounter(status.counters, name, amount)
    if (lastFailure === undefined) return
    status.failed = { failure: lastFailure, atMs: performance.now() }
    this.#log('warn', failureMessage(script, lastFailure).text)
  }

  troubles(): NodeTrouble[] {
    return [...this.#scripts].flatMap(([name, { failed }]): NodeTrouble[] =>
      failed === undefined || performance.now() - failed.atMs > alarmMs
        ? []
        : [
            {
              condition: 'script-failed',
              object: name,
              severity: 'warning',
              ...coded('detail', failureMessage(name, failed.failure)),
            },
          ],
    )
  }

  metrics(page: Page): void {
    const scripts = [...this.#scripts]
    if (scripts.length === 0) return
    const each = (field: 'calls' | 'failures') =>
      scripts.map(([script, status]) => [{ script }, status[field]] as const)
    page.counter('haechi_script_calls_total', 'Requests that a script has run for.', each('calls'))
    page.counter('haechi_script_failures_total', 'Requests for which a script has failed.', each('failures'))
    page.counter(
      'haechi_script_counter_total',
      'What scripts count with haechi.count().',
      scripts.flatMap(([script, { counters }]) => [...counters].map(([name, sum]) => [{ script, name }, sum] as const)),
    )
  }
}
