/** One script's part in one request. After each step, the caller reads `failure` and then `reply`. */
import { scriptLimits } from '../limits.ts'
import type { ScriptFailure, ScriptHost, ScriptResponse } from './host.ts'
import type { Handle } from './quickjs.ts'
import { Sandbox } from './sandbox.ts'
import type { Script } from './script.ts'

const neverSettles: ScriptFailure = { cause: 'it waits for a promise that never settles', line: 0, column: 0 }
const cannotWait: ScriptFailure = { cause: 'onResponse cannot wait', line: 0, column: 0 }

let lastId = 0

export class ScriptRun {
  readonly id = ++lastId
  readonly script: Script
  readonly host: ScriptHost
  phase: 'idle' | 'onRequest' | 'onResponse' | 'transform' = 'idle'
  failure: ScriptFailure | undefined = undefined
  reply: ScriptResponse | undefined = undefined
  /** The most bytes that `transformText` takes; 0: the script does not ask for the response body. */
  transformLimit = 0
  /** Where the guest leaves the result of `transformText`. */
  body: string | undefined = undefined
  /** The script has used `request.state`. */
  hasState = false
  #sandbox: Sandbox | undefined
  /** The guest's request object, kept for `onResponse`; 0: none. */
  #request: Handle = 0
  #isSuspended = false
  #waits = 0
  #done: (() => void) | undefined

  constructor(script: Script, host: ScriptHost) {
    this.script = script
    this.host = host
  }

  get hasOnResponse(): boolean {
    return this.#request !== 0
  }

  /** @returns true: it has finished. Otherwise `done` is called later, unless `end` comes first. */
  onRequest(done: () => void): boolean {
    const sandbox = this.script.open()
    if (!(sandbox instanceof Sandbox)) {
      this.failure = sandbox
      return true
    }
    this.#sandbox = sandbox
    this.phase = 'onRequest'
    this.#enter(ScriptRun.#callOnRequest)
    if (this.#isSuspended) this.#done = done
    return !this.#isSuspended
  }

  static #callOnRequest(this: void, { vm, entries, hasOnResponse }: Sandbox, run: ScriptRun): void {
    const request = vm.call(entries.request, vm.api.qjs_new_number(run.id))
    if (hasOnResponse) run.#request = request
    else vm.api.qjs_free_value(request)
  }

  onResponse(): void {
    if (!this.hasOnResponse) return
    if (this.#sandbox!.isBroken && !this.hasState) this.#moveToNewSandbox()
    if (this.failure !== undefined) return
    this.phase = 'onResponse'
    this.#enter(({ vm, entries }) =>
      vm.api.qjs_free_value(vm.call(entries.response, vm.api.qjs_dup_value(this.#request))),
    )
    if (this.#isSuspended) this.finish(cannotWait)
  }

  /** Another request has broken the sandbox while this one was at the member. */
  #moveToNewSandbox(): void {
    const sandbox = this.script.open()
    if (!(sandbox instanceof Sandbox)) return
    this.#sandbox = sandbox
    this.#request = 0
    this.failure = sandbox.enter(this, ({ vm, entries }) => {
      this.#request = vm.call(entries.recreate, vm.api.qjs_new_number(this.id))
    })
  }

  /** @returns undefined: it has failed */
  transformText(text: string): string | undefined {
    this.phase = 'transform'
    this.#enter(({ vm, entries }) =>
      vm.api.qjs_free_value(vm.call(entries.transform, vm.api.qjs_dup_value(this.#request), vm.newString(text))),
    )
    const { body } = this
    this.body = undefined
    return this.failure === undefined ? body : undefined
  }

  /** The request is over. */
  end(): void {
    this.#done = undefined
    this.finish(undefined)
    if (this.#request !== 0 && !this.#sandbox!.isBroken) this.#sandbox!.vm.api.qjs_free_value(this.#request)
    this.#request = 0
  }

  #enter(task: (sandbox: Sandbox, run: ScriptRun) => void): void {
    const sandbox = this.#sandbox!
    const isAwaited = this.phase !== 'idle'
    const startedMs = performance.now()
    const failure = sandbox.enter(this, task)
    this.host.chargeTime?.(performance.now() - startedMs)
    if (!isAwaited) return
    if (failure !== undefined || !this.#isSuspended) this.finish(failure)
    else if (sandbox.waits === 0) this.finish(neverSettles)
  }

  // — for host functions —

  /** The hook has returned a promise. */
  suspend(): void {
    this.#isSuspended = true
    this.#sandbox!.suspended.set(this.id, this)
  }

  /** The hook has ended. */
  finish(failure: ScriptFailure | undefined): void {
    this.failure = failure ?? this.failure
    this.phase = 'idle'
    if (!this.#isSuspended) return
    this.#isSuspended = false
    this.#sandbox!.suspended.delete(this.id)
    // The request must not continue while the guest is on the stack.
    if (this.#done !== undefined) queueMicrotask(() => this.#done?.())
  }

  /** Starts an operation that the guest awaits. @returns the token of its promise */
  wait(start: (done: (result: string | Error) => void) => void): number {
    if (++this.#waits > scriptLimits.waits)
      throw new Error(`more than ${scriptLimits.waits} subrequests and body reads`)
    const sandbox = this.#sandbox!
    const token = ++lastId
    start((result) => {
      sandbox.waits--
      this.#enter(({ vm, entries }) => {
        const [entry, text] = typeof result === 'string' ? [entries.resolve, result] : [entries.reject, result.message]
        vm.api.qjs_free_value(vm.call(entry, vm.api.qjs_new_number(token), vm.newString(text)))
      })
    })
    sandbox.waits++
    return token
  }
}
