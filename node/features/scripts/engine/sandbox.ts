/** One loaded script in one QuickJS instance. All of its code runs under the watchdog. */
import { scriptLimits } from '../limits.ts'
import type { Watchdog } from '../watchdog/watchdog.ts'
import type { ScriptFailure } from './host.ts'
import { operations } from './operations.ts'
import { prelude } from './prelude.ts'
import { bytecodeOf, failureOf, GuestError, QuickJS, type Handle } from './quickjs.ts'
import type { ScriptRun } from './run.ts'

const entryNames = ['register', 'request', 'recreate', 'response', 'transform', 'resolve', 'reject'] as const
const timeout: ScriptFailure = { cause: `it exceeded ${scriptLimits.cpuMs} ms of CPU time`, line: 0, column: 0 }
const restarted: ScriptFailure = {
  cause: 'it was restarted, because another request exceeded a limit',
  line: 0,
  column: 0,
}

/** V8 compiles each function of QuickJS at its first call, which should not count as a script's CPU time. */
const warmUp = `
const text = JSON.stringify(JSON.parse('{"a":[1.5,"\\u0100b"]}')).repeat(200)
text.replaceAll('a', 'b').replace(/(b+)"/gi, '$1').toLowerCase().split(',', 9).sort().join(new Date().toISOString())
await Promise.reject(new Error(encodeURIComponent(atob(btoa('a'))))).catch(String)`
const initialHeapBytes = 8 * 1024 * 1024

let preludeBytecode: Buffer | undefined

/** Whether this thread has had a sandbox. The first one takes many times as long as the others. */
export const isEngineLoaded = (): boolean => preludeBytecode !== undefined

export class Sandbox {
  readonly vm: QuickJS
  /** The exports of the prelude. */
  readonly entries: Record<(typeof entryNames)[number], Handle>
  /** The runs whose `onRequest` has returned a promise that is pending, by id. */
  readonly suspended = new Map<number, ScriptRun>()
  /** Subrequests and body reads in progress. */
  waits = 0
  hasOnResponse = false
  /** It takes no new requests, but finishes those that it has. */
  isRetired = false
  /** It was stopped at an arbitrary point, and cannot be entered again. */
  isBroken = false
  readonly #watchdog: Watchdog
  #current: ScriptRun | undefined
  #task: (sandbox: Sandbox, run: ScriptRun) => void = () => undefined
  #failure: ScriptFailure | undefined
  #wasInterrupted = false

  constructor(watchdog: Watchdog) {
    this.#watchdog = watchdog
    const vm = (this.vm = new QuickJS({
      call: (index, count, list) => this.#onHostCall(index, count, list),
      shouldInterrupt: () => (this.#wasInterrupted ||= watchdog.isOverdue()),
    }))
    vm.grow(initialHeapBytes)
    if (preludeBytecode === undefined) vm.evaluate(bytecodeOf(warmUp, 'prelude'))
    const host = vm.api.qjs_new_object()
    for (const [index, { name }] of operations.entries()) vm.set(host, name, vm.hostFunction(index))
    vm.set(vm.api.qjs_get_global(), 'host', host)
    const exported = vm.evaluate((preludeBytecode ??= bytecodeOf(prelude, 'prelude')))
    this.entries = Object.fromEntries(entryNames.map((name) => [name, vm.get(exported, name)])) as Sandbox['entries']
  }

  /** Runs the top level of the script. */
  load(bytecode: Buffer): ScriptFailure | undefined {
    return this.enter(undefined, ({ vm, entries }) => {
      this.hasOnResponse = vm.api.qjs_get_bool(vm.call(entries.register, vm.evaluate(bytecode))) !== 0
    })
  }

  /** Runs a task that calls the guest, and then the guest's promise jobs. */
  enter(run: ScriptRun | undefined, task: (sandbox: Sandbox, run: ScriptRun) => void): ScriptFailure | undefined {
    if (this.isBroken) return restarted
    this.#current = run
    this.#task = task
    this.#failure = undefined
    this.#wasInterrupted = false
    if (!this.#watchdog.run(this.#runTask)) this.isBroken = this.#wasInterrupted = true
    this.#current = undefined
    const failure = (this.#failure as ScriptFailure | undefined) ?? run?.failure
    if (failure === undefined && !this.#wasInterrupted) return undefined
    // Variables at the top level may hold on to the memory.
    if (this.isBroken || this.vm.api.qjs_get_allocated_size() > scriptLimits.memoryBytes / 2) this.isRetired = true
    if (this.isBroken) this.close(run)
    return this.#wasInterrupted ? { ...(failure ?? timeout), cause: timeout.cause } : failure
  }

  /** Fails the runs that wait in it. */
  close(except?: ScriptRun): void {
    this.isBroken = this.isRetired = true
    for (const run of this.suspended.values()) if (run !== except) run.finish(restarted)
  }

  readonly #runTask = (): void => {
    try {
      this.#task(this, this.#current!)
      this.vm.runJobs()
    } catch (error) {
      this.#failure = failureOf(error)
      this.isBroken = !(error instanceof GuestError && this.#drainJobs())
    }
  }

  /** Jobs that are left after an error must not run during another request. */
  #drainJobs(): boolean {
    try {
      this.vm.runJobs()
      return true
    } catch {
      return false
    }
  }

  #onHostCall(index: number, count: number, list: number): Handle {
    const { vm } = this
    const { perform, needsRun, maxBytes } = operations[index]!
    const id = count > 0 ? vm.api.qjs_get_float64(vm.argument(list, 0)) : 0
    const first = count > 1 ? vm.text(vm.argument(list, 1), maxBytes) : ''
    const second = count > 2 && first !== undefined ? vm.text(vm.argument(list, 2), maxBytes) : ''
    const third = count > 3 && second !== undefined ? vm.text(vm.argument(list, 3), maxBytes) : ''
    if (first === undefined || second === undefined || third === undefined) return 0
    const run = id === 0 || id === this.#current?.id ? this.#current : this.suspended.get(id)
    if (needsRun && (run === undefined || (id !== 0 && run.phase === 'idle')))
      return vm.throwError('this is possible only while a request is being handled')
    if ((this.#wasInterrupted ||= this.#watchdog.isOverdue()) || !this.#watchdog.enterHost())
      return vm.throwError(timeout.cause)
    let result: ReturnType<typeof perform> | Error
    try {
      result = perform(run!, first, second, third)
    } catch (error) {
      result = error as Error
    }
    this.#watchdog.leaveHost()
    if (typeof result === 'string') return vm.newString(result)
    if (typeof result === 'number') return vm.api.qjs_new_number(result)
    if (result instanceof Error) return vm.throwError(result.message)
    return result === null ? vm.api.qjs_get_null() : vm.api.qjs_get_undefined()
  }
}
