/** The common form of policies and simple iRules: conditions on the request, and actions. Pure. */
import { f5RulesMessages } from '../../../../messages/en/f5Rules.ts'
import type { Message } from '../../../../messages/message.ts'
import type { Part, Source } from '../../draft/draft.ts'

/** Holds if the subject matches any of the values. */
export interface Test {
  readonly kind: 'test'
  /** A text with variables. For `header`, which tests presence, the header's variable. */
  readonly subject: string
  readonly operator: 'exact' | 'prefix' | 'suffix' | 'contains' | 'regex' | 'network' | 'header'
  readonly values: readonly string[]
  readonly ignoreCase?: boolean | undefined
  /** The data group that has the values. */
  readonly group?: string | undefined
}

export type Condition =
  | Test
  | { readonly kind: 'not'; readonly operand: Condition }
  | { readonly kind: 'and' | 'or'; readonly operands: readonly Condition[] }

export const always: Condition = { kind: 'and', operands: [] }
export const not = (operand: Condition): Condition => ({ kind: 'not', operand })

export interface HeaderEdit {
  readonly kind: 'header'
  readonly side: 'request' | 'response'
  readonly verb: 'insert' | 'replace' | 'remove'
  readonly name: string
  /** A text with variables. */
  readonly value: string
}

export type Action =
  | HeaderEdit
  | { readonly kind: 'pool'; readonly name: string }
  | { readonly kind: 'reply'; readonly fields: Part }
  | { readonly kind: 'rewrite'; readonly field: 'target' | 'host'; readonly value: string }
  | { readonly kind: 'drop' | 'return' | 'log' | 'forwardedFor' | 'forwardedProto' }

export interface Branch {
  readonly condition: Condition
  readonly body: readonly Statement[]
}

/** A `choice` runs the first branch whose condition holds. */
export type Statement = (Action | { readonly kind: 'choice'; readonly branches: readonly Branch[] }) & {
  readonly source: Source
  /** The short name of the iRule or policy rule, for the names of routes. */
  readonly label: string
}

/** An event handler or a policy. `return` ends it. */
export type Block = readonly Statement[]

/** Ends a translation from any depth. */
export class Untranslatable extends Error {
  readonly source: Source
  readonly why: Message

  /** @param why a message, or the name of a command or property */
  constructor(source: Source, why: Message | string) {
    super('untranslatable')
    this.source = source
    this.why = typeof why === 'string' ? f5RulesMessages.untranslated({ what: why.slice(0, 60) }) : why
  }
}

/** Includes nested statements. */
export function statementsOf(blocks: readonly Block[]): Statement[] {
  return blocks
    .flat()
    .flatMap((one) => (one.kind === 'choice' ? [one, ...statementsOf(one.branches.map(({ body }) => body))] : [one]))
}

/** The tests of a statement's own branches. */
export function testsOf(statement: Statement): Test[] {
  return statement.kind === 'choice' ? statement.branches.flatMap(({ condition }) => testsIn(condition)) : []
}

function testsIn(condition: Condition): Test[] {
  if (condition.kind === 'test') return [condition]
  return condition.kind === 'not' ? testsIn(condition.operand) : condition.operands.flatMap(testsIn)
}

export function headerVariable(name: string): string {
  return name.toLowerCase() === 'host' ? '${http_host}' : `\${header.${name.toLowerCase()}}`
}
