/**
 * One instance of QuickJS in WebAssembly. It can reach nothing but the imports in this file. The package's own wrapper
 * is not used, because it starts asynchronously and allocates for every value.
 */
import { randomFillSync } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import type { QuickJS as Wrapper } from 'quickjs-wasi'
import { scriptLimits } from '../limits.ts'
import { decode } from './decode.ts'
import type { ScriptFailure } from './host.ts'

/** The address of a value in the instance. Whoever receives one frees it. */
export type Handle = number

/** Node's types do not declare it. */
declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object
  Instance: new (module: object, imports: object) => { exports: unknown }
}

type Exports = Omit<ReturnType<Wrapper['_getExports']>, 'memory'> & { memory: { buffer: ArrayBuffer } }

interface Imports {
  /** A call of `hostFunction(index)`. @returns the result, or that of `throwError` */
  call(index: number, count: number, list: number): Handle
  shouldInterrupt(): boolean
}

/** An exception that the guest has not caught. */
export class GuestError extends Error {
  readonly failure: ScriptFailure

  constructor(text: string, stack: string) {
    super(text)
    const [, line = 0, column = 0] = /\bscript\.ts:(\d+):(\d+)/.exec(stack) ?? []
    this.failure = { cause: printable(text, 200), line: Number(line), column: Number(column) }
  }
}

/** A script's text as one line for logs and terminals. */
export function printable(text: string, maxLength: number): string {
  return text.slice(0, maxLength).replaceAll(/\p{Cc}/gu, ' ')
}

const asModule = 1
const scratchBytes = 1024
/** Up to this length, a loop is faster than Buffer's methods. */
const shortLength = 12
/** A host function's name is one character, which stands for its index. */
const firstName = 0x30
const unsupported = (): number => 52

let compiled: object | undefined
let preloaded: Uint8Array | undefined

/** Finding the file reads the disk synchronously. */
export const findWasmFile = (): string => createRequire(import.meta.url).resolve('quickjs-wasi/quickjs.wasm')

/** Call it at startup. Validation is synchronous, so it cannot wait for a stalled disk when the first script arrives. */
export function preloadWasm(): void {
  try {
    if (compiled === undefined) preloaded ??= readFileSync(findWasmFile())
  } catch {
    // Only scripts need the file, and their first use reports the error.
  }
}

export class QuickJS {
  readonly api: Exports
  readonly #undefined: Handle
  readonly #scratch: number
  #view: Buffer = Buffer.alloc(0)

  constructor(imports: Imports) {
    compiled ??= new WebAssembly.Module(preloaded ?? readFileSync(findWasmFile()))
    preloaded = undefined
    const instance = new WebAssembly.Instance(compiled, {
      env: {
        host_call: (name: number, _length: number, _this: Handle, count: number, list: number) =>
          imports.call(this.#memory[name]! - firstName, count, list),
        host_interrupt: () => Number(imports.shouldInterrupt()),
        host_promise_rejection: () => undefined,
        host_module_normalize: () => 0,
        host_module_load: () => 0,
        host_get_timezone_offset: () => 0,
      },
      wasi_snapshot_preview1: {
        clock_time_get: (_clock: number, _precision: bigint, at: number) => {
          this.#memory.writeBigUInt64LE(BigInt(Date.now()) * 1_000_000n, at)
          return 0
        },
        random_get: (at: number, length: number) => {
          randomFillSync(this.#memory, at, length)
          return 0
        },
        fd_write: unsupported,
        fd_close: unsupported,
        fd_fdstat_get: unsupported,
        fd_seek: unsupported,
      },
    })
    const api = (this.api = instance.exports as Exports)
    api['_initialize']()
    if (api.qjs_init() !== 0) throw new Error('QuickJS could not start')
    api.qjs_set_memory_limit(scriptLimits.memoryBytes)
    api.qjs_set_max_stack_size(scriptLimits.stackBytes)
    api.qjs_set_interrupt_handler(1)
    this.#undefined = api.qjs_get_undefined()
    this.#scratch = api.wasm_malloc(scratchBytes)
  }

  /** A view becomes empty when the memory grows. */
  get #memory(): Buffer {
    return this.#view.length > 0 ? this.#view : (this.#view = Buffer.from(this.api.memory.buffer))
  }

  /** Growing in many small steps would count as a script's CPU time. Untouched pages take no memory. */
  grow(bytes: number): void {
    this.api.wasm_free(this.api.wasm_malloc(bytes))
  }

  get memoryBytes(): number {
    return this.#memory.length
  }

  /** An argument of a host function. It is not freed. */
  argument(list: number, index: number): Handle {
    return this.#memory.readInt32LE(list + 4 * index)
  }

  newString(text: string): Handle {
    const { length } = text
    if (length <= shortLength) {
      const memory = this.#memory
      let bits = 0
      for (let i = 0; i < length; i++) bits |= memory[this.#scratch + i] = text.charCodeAt(i)
      if (bits < 0x80) return this.api.qjs_new_string(this.#scratch, length)
    }
    return this.#withBytes(text, this.api.qjs_new_string)
  }

  /** Converts any value, which may run the guest's code. Undefined: an exception is pending. */
  text(value: Handle, maxBytes: number): string | undefined {
    const at = this.api.qjs_get_string_len(value, this.#scratch)
    if (at === 0) return undefined
    const memory = this.#memory
    const length = memory.readInt32LE(this.#scratch)
    const text = length <= maxBytes ? decode(memory, at, at + length, 'utf8') : ''
    this.api.qjs_free_cstring(at)
    if (length <= maxBytes) return text
    this.throwError(`a text of ${length} bytes exceeds the limit of ${maxBytes}`)
    return undefined
  }

  hostFunction(index: number): Handle {
    const name = String.fromCharCode(firstName + index)
    return this.#withBytes(name, (at, length) => this.api.qjs_new_host_function(at, length, 0))
  }

  get(object: Handle, name: string): Handle {
    return this.#withBytes(name, (at) => this.api.qjs_get_prop_string(object, at))
  }

  /** Frees `value`. */
  set(object: Handle, name: string, value: Handle): void {
    this.#withBytes(name, (at) => this.api.qjs_set_prop_string(object, at, value))
    this.api.qjs_free_value(value)
  }

  /** Throws in the guest. @returns what a host function returns then */
  throwError(message: string): Handle {
    const { api } = this
    const error = api.qjs_new_error()
    this.set(error, 'message', this.newString(message))
    api.qjs_free_value(api.qjs_throw(error))
    api.qjs_free_value(error)
    return 0
  }

  /** Frees the arguments. @throws GuestError */
  call(callee: Handle, first: Handle, second: Handle = 0): Handle {
    const { api } = this
    this.#memory.writeInt32LE(first, this.#scratch)
    this.#memory.writeInt32LE(second, this.#scratch + 4)
    const result = api.qjs_call(callee, this.#undefined, second === 0 ? 1 : 2, this.#scratch)
    api.qjs_free_value(first)
    if (second !== 0) api.qjs_free_value(second)
    return this.#checked(result)
  }

  /** @throws GuestError */
  runJobs(): void {
    while (this.api.qjs_is_job_pending() !== 0) if (this.api.qjs_execute_pending_job() < 0) throw this.#pendingError()
  }

  /** Compiles a module to bytecode without running it. @throws GuestError */
  compile(code: string, file: 'script.ts' | 'prelude'): Buffer {
    const bytecode = this.#withBytes(code, (at, length) =>
      this.#withBytes(file, (name) => this.api.qjs_compile(at, length, name, asModule, 0, this.#scratch)),
    )
    if (bytecode === 0) throw this.#pendingError()
    // The instance is not used for anything else, so the bytecode is not freed.
    return Buffer.from(this.#memory.subarray(bytecode, bytecode + this.#memory.readInt32LE(this.#scratch)))
  }

  /** Runs a compiled module. @returns its exports. @throws GuestError */
  evaluate(bytecode: Buffer): Handle {
    const { api } = this
    const promise = this.#checked(this.#withBytes(bytecode, api.qjs_eval_bytecode))
    this.runJobs()
    const state = ['pending', 'fulfilled', 'rejected'][api.qjs_promise_state(promise)]
    if (state === 'pending') throw new GuestError('an await at the top level never ends', '')
    const result = api.qjs_promise_result(promise)
    api.qjs_free_value(promise)
    if (state === 'rejected') throw this.#errorOf(result)
    return result
  }

  #checked(result: Handle): Handle {
    if (this.api.qjs_is_exception(result) === 0) return result
    this.api.qjs_free_value(result)
    throw this.#pendingError()
  }

  #pendingError(): GuestError {
    return this.#errorOf(this.api.qjs_get_exception())
  }

  #errorOf(thrown: Handle): GuestError {
    const { api } = this
    const stack = api.qjs_is_error(thrown) === 0 ? api.qjs_get_undefined() : this.get(thrown, 'stack')
    // QuickJS throws null when it has no memory left for an error.
    const text = api.qjs_is_null(thrown) === 0 ? this.text(thrown, scriptLimits.bodyBytes) : 'out of memory'
    const error = new GuestError(text ?? 'out of memory', this.text(stack, scriptLimits.argumentBytes) ?? '')
    api.qjs_free_value(stack)
    api.qjs_free_value(thrown)
    return error
  }

  /** Copies data into the instance, with a NUL after it, for the duration of `use`. */
  #withBytes(data: string | Buffer, use: (at: number, length: number) => number): number {
    const length = Buffer.byteLength(data)
    const at = this.api.wasm_malloc(length + 1)
    if (at === 0) throw new Error('out of memory')
    if (typeof data === 'string') this.#memory.write(data, at)
    else this.#memory.set(data, at)
    this.#memory[at + length] = 0
    const result = use(at, length)
    this.api.wasm_free(at)
    return result
  }
}

/** Compiles a module in an instance of its own. @throws GuestError */
export function bytecodeOf(code: string, file: 'script.ts' | 'prelude'): Buffer {
  return new QuickJS({ call: () => 0, shouldInterrupt: () => false }).compile(code, file)
}

/** For any error from an instance. Others than `GuestError` are traps of WebAssembly, such as a stack overflow. */
export function failureOf(error: unknown): ScriptFailure {
  return (error instanceof GuestError ? error : new GuestError(String(error), '')).failure
}
