/**
 * What a script acts on: the proxy's exchange, or a sample request. The engine has checked all arguments and the phase.
 * An error that a method throws becomes an exception in the script. Header names are in lower case.
 */
export type HeaderList = readonly (readonly [name: string, value: string])[]

export interface ScriptHeaders {
  /** All values, joined. */
  get(name: string): string | null
  /** @param only the name of the wanted lines; undefined: all */
  entries(only?: string): HeaderList
  cookie(name: string): string | null
  append(name: string, value: string): void
  delete(name: string): void
}

export interface ScriptResponse {
  readonly status: number
  readonly headers: HeaderList
  readonly body: string
}

export interface ScriptSubrequest {
  readonly pool: string
  readonly method: string
  readonly path: string
  readonly headers: HeaderList
  readonly body: string
  readonly timeoutMs: number
  readonly maxBytes: number
}

export interface ScriptHost {
  /** Receives the duration of each call into the script. */
  chargeTime?(elapsedMs: number): void
  readonly method: string
  readonly scheme: string
  /** The Host header, with its port. */
  authority: string
  path: string
  /** Without `?`. */
  query: string
  /** The path and the query, not normalized. */
  target: string
  readonly tlsVersion: string
  readonly clientPort: number
  readonly clientAddress: string
  readonly listener: string
  readonly route: string
  readonly requestHeaders: ScriptHeaders
  /** These two are used only in `onResponse`. */
  readonly responseHeaders: ScriptHeaders
  status: number
  /** @param member empty: any */
  usePool(pool: string, member: string): void
  setPersistenceKey(key: string): void
  lookup(map: string, key: string): string | undefined
  members(pool: string): readonly { readonly name: string; readonly healthy: boolean }[]
  log(script: string, level: 'info' | 'warn' | 'error', text: string): void
  count(script: string, name: string, amount: number): void
  /** These two call back once, and never before they have returned. */
  readBody(maxBytes: number, done: (result: string | Error) => void): void
  fetch(request: ScriptSubrequest, done: (result: ScriptResponse | Error) => void): void
}

export interface ScriptFailure {
  readonly cause: string
  /** From 1; 0: not known. */
  readonly line: number
  readonly column: number
}
