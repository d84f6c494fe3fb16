/** A worker's scripts, with what they count and log, and the memory that their bodies take. */
import type { FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import type { WorkerChannel } from '../../../traffic/proxy/runtime/channels.ts'
import type { Runtime } from '../../../traffic/proxy/runtime/runtime.ts'
import { ClientShares } from '../../../base/fair-queue/client-shares.ts'
import { Script } from '../engine/script.ts'
import type { ScriptChannel, ScriptReport } from './channel.ts'
import { CpuShares } from './cpu-shares.ts'
import { Reservation } from './reservation.ts'

const missing = { cause: 'it is not loaded on this node', line: 0, column: 0 }

export class WorkerScripts {
  readonly cpu: CpuShares
  readonly #channel: WorkerChannel<ScriptChannel>
  readonly #scripts = new Map<string, Script>()
  readonly #reports = new Map<string, ScriptReport>()
  readonly #reservations = new ClientShares<Reservation>()

  constructor({ channels, requests }: Runtime) {
    this.cpu = new CpuShares(requests)
    const channel = (this.#channel = channels.get<ScriptChannel>('scripts'))
    channel.onState = () => {
      for (const [name, { code }] of this.#scripts) if (channel.state?.get(name) !== code) this.#scripts.delete(name)
    }
  }

  get(name: string): Script {
    let script = this.#scripts.get(name)
    if (script === undefined)
      this.#scripts.set(name, (script = new Script(name, this.#channel.state?.get(name) ?? missing)))
    return script
  }

  /** The report that goes to the service within a second. */
  reportOf(script: string): ScriptReport {
    let report = this.#reports.get(script)
    if (report !== undefined) return report
    if (this.#reports.size === 0) setTimeout(() => this.flush(), 1000).unref()
    report = { script, calls: 0, failures: 0, lastFailure: undefined, counters: new Map(), logs: [], droppedLogs: 0 }
    this.#reports.set(script, report)
    return report
  }

  flush(): void {
    if (this.#reports.size > 0) this.#channel.post([...this.#reports.values()])
    this.#reports.clear()
  }

  /** An empty reservation for the exchange's client. With the default `onEvicted`, release it when the exchange ends. */
  reservation(exchange: FilterExchange, onEvicted = () => exchange.fail('resource-limit')): Reservation {
    return new Reservation(this.#reservations, exchange.client.addressText, onEvicted)
  }
}

export const buffersFull = 'the worker holds too many bodies for scripts'

const byRuntime = new WeakMap<Runtime, WorkerScripts>()

export function workerScriptsOf(runtime: Runtime): WorkerScripts {
  if (!byRuntime.has(runtime)) byRuntime.set(runtime, new WorkerScripts(runtime))
  return byRuntime.get(runtime)!
}
