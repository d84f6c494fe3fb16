/** The syntax tree of Tcl. Nothing in this folder evaluates a script. */

export interface Command {
  readonly line: number
  /** The name and the arguments. */
  readonly words: readonly Word[]
}

export interface Word {
  readonly line: number
  /** A braced word has one part of text. */
  readonly parts: readonly Part[]
  /** Of a braced word: the text with its line continuations, so that a body keeps its line numbers. */
  readonly raw?: string
  /** How many scripts and expressions enclose it. */
  readonly depth?: number
}

export type Part =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'variable'; readonly name: string; readonly index?: Word }
  | { readonly kind: 'command'; readonly commands: readonly Command[] }

/** The operators `and`, `or`, `not` and `equals` appear as `&&`, `||`, `!` and `eq`. */
export type Expression =
  | { readonly kind: 'word'; readonly word: Word }
  | { readonly kind: 'unary'; readonly operator: string; readonly operand: Expression }
  | { readonly kind: 'binary'; readonly operator: string; readonly left: Expression; readonly right: Expression }
  | {
      readonly kind: 'conditional'
      readonly condition: Expression
      readonly ifTrue: Expression
      readonly ifFalse: Expression
    }
  | { readonly kind: 'call'; readonly name: string; readonly operands: readonly Expression[] }

/** Text that is not valid Tcl, or whose structure is known only at run time. The message never quotes the text. */
export class TclError extends Error {
  readonly line: number

  constructor(message: string, line: number) {
    super(message)
    this.line = line
  }
}

/** The text of a word that has no substitutions. */
export function literal(word: Word | undefined): string | undefined {
  if (word === undefined || word.parts.length > 1) return undefined
  const [part] = word.parts
  if (part === undefined) return ''
  return part.kind === 'text' ? part.text : undefined
}
