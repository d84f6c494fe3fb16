/** How a feature translates an nginx module that refuses requests. */
import type { Message } from '../../../messages/message.ts'
import type { Draft, Part, Source } from './draft.ts'
import type { Files } from './files.ts'

export interface GuardContext {
  readonly draft: Draft
  readonly files: Files
  /** Steps left for the whole file. */
  readonly budget: { left: number }
}

export interface NginxGuard {
  /** The directive that turns the module on, and the others that `translate` reads. */
  readonly directive: string
  readonly settings: readonly string[]
  /** The field of the route that gets the result. */
  readonly filter: string
  /** Advice for HAProxy users, who run the same module as an SPOE agent. */
  readonly spoeHint?: Message
  /** Without `value` the module is off. With `fault` the route is locked. */
  translate(
    guard: Source,
    scope: { all(name: string): readonly { readonly name: string; readonly args: readonly string[] }[] },
    context: GuardContext,
  ): { readonly value?: Part; readonly fault?: Message }
}
