/** Translates a handler's body: words, substitutions and control flow. The other commands are in `commands/`. */
import { irulesMessages } from '../../../../messages/en/irules.ts'
import { parseExpression } from '../tcl/expression.ts'
import { parseBody } from '../tcl/parse.ts'
import { parseIf, parseSwitch } from '../tcl/structure.ts'
import { literal, TclError, type Command, type Expression, type Part, type Word } from '../tcl/tree.ts'
import {
  asBoolean,
  asList,
  asString,
  block,
  concatenate,
  constant,
  elementsOf,
  lowerCase,
  simple,
  statement,
  Unsupported,
  unsupported,
  type Code,
} from './values/code.ts'
import { assignmentCommands } from './commands/assignments.ts'
import { clockCommands } from './commands/clock.ts'
import { dataGroupCommands } from './commands/data-groups.ts'
import { headerCommands } from './commands/headers.ts'
import { httpCommands } from './commands/http.ts'
import { poolCommands } from './commands/pools.ts'
import { streamCommands } from './commands/stream.ts'
import { textCommands } from './commands/text.ts'
import { trafficCommands } from './commands/traffic.ts'
import { translateExpression } from './values/expressions.ts'
import { globTest, regularExpression } from './values/patterns.ts'
import type { Scope } from './values/scope.ts'
import { readVariable, recordWrite, variableOf } from './values/variables.ts'

const translators = new Map(
  [
    assignmentCommands,
    clockCommands,
    dataGroupCommands,
    headerCommands,
    httpCommands,
    poolCommands,
    streamCommands,
    textCommands,
    trafficCommands,
  ].flatMap((table) => Object.entries(table)),
)
const hasSubcommands = /^(string|class|clock|info|array|table|persist|binary)$/
/** These commands have no side effects, so a log line can omit them. */
const optionalInLog =
  /^(LB::server|(IP|TCP)::(server|remote|local)_(addr|port)|SSL::cipher|HTTP::(request|request_num)|clock format)$/

export class BodyTranslator {
  readonly #scope: Scope
  /** The jumps that are possible here. None can leave a `catch`. */
  #jumps: readonly string[] = ['return']
  #switches = 0

  constructor(scope: Scope) {
    this.#scope = scope
  }

  /** Reports what it cannot translate, and continues. */
  body(commands: readonly Command[]): string {
    return commands
      .map((command) => {
        const { text, type } = this.#command(command)
        // Without semicolons, a line that begins with punctuation would continue the one before it.
        const code = type === 'void' || /^\w/.test(text) ? text : `void (${text})`
        return code.replace(/$/m, ` // line ${command.line}`)
      })
      .join('\n')
  }

  #command(command: Command): Code {
    const scope = this.#scope
    const { position, isInLog } = scope
    const [name = '', subcommand = ''] = command.words.slice(0, 2).map(literal)
    const fullName = `${name} ${subcommand}`
    const key = translators.has(fullName) || hasSubcommands.test(name) ? fullName : name
    scope.position = { ...position, line: command.line, command: /^[\w: ]{1,60}$/.test(key) ? key : '?' }
    scope.isInLog = name === 'log' || (isInLog && !Object.hasOwn(assignmentCommands, name))
    try {
      const control = this.#control(name, command)
      if (control !== undefined) return control
      const args = command.words.slice(key === name ? 1 : 2)
      if (!translators.has(key) && !(isInLog && optionalInLog.test(key))) unsupported()
      // An iFile that is not sent to clients may hold a secret, which must not enter a script.
      if (name === 'ifile' && position.command !== 'HTTP::respond') unsupported()
      const values = args.map((word) => this.#word(word))
      return (translators.get(key) ?? unsupported)(values, scope)
    } catch (error) {
      if (error instanceof TclError) {
        scope.position = { ...scope.position, line: Math.max(error.line, command.line) }
        scope.lock(irulesMessages.syntax({ cause: error.message }))
      } else if (!(error instanceof Unsupported)) throw error
      else if (position.command === 'log' && (optionalInLog.test(key) || optionalInLog.test(name)))
        scope.differs(irulesMessages.logValue())
      else scope.lock(irulesMessages.unsupported())
      return simple('string', "'-'")
    } finally {
      Object.assign(scope, { position, isInLog })
    }
  }

  #word({ parts }: Word): Code {
    return concatenate(parts.map((part) => this.#part(part)))
  }

  #part(part: Part): Code {
    const scope = this.#scope
    if (part.kind === 'text') return this.#text(part.text)
    if (part.kind === 'variable')
      return readVariable(variableOf(part.name, scope, part.index && this.#word(part.index)), scope)
    const result = part.commands.length === 1 ? this.#command(part.commands[0]!) : unsupported()
    return result.type === 'void' ? unsupported() : result
  }

  /** Requests are bytes, which would never equal the characters of a rule. */
  #text(text: string): Code {
    const scope = this.#scope
    if (/\P{ASCII}/u.test(text) && !scope.isInLog && scope.position.command !== 'HTTP::respond')
      scope.lock(irulesMessages.notAscii())
    return constant(text)
  }

  #expression(tree: Expression): Code {
    return translateExpression(tree, (word) => this.#word(word))
  }

  #condition(tree: Expression): string {
    return asBoolean(this.#expression(tree)).text
  }

  #block(word: Word, jumps = [...this.#jumps, 'break', 'continue']): string {
    const commands = parseBody(word)
    const outer = this.#jumps
    this.#jumps = jumps
    const text = block(this.body(commands))
    this.#jumps = outer
    return text
  }

  #control(name: string, command: Command): Code | undefined {
    const args = command.words.slice(1)
    switch (name) {
      case 'if': {
        const branches = parseIf(command).map(
          ({ condition, commands }) =>
            (condition === undefined ? '' : `if (${this.#condition(condition)}) `) + block(this.body(commands)),
        )
        return statement(branches.join(' else '))
      }
      case 'switch':
        return this.#switch(command)
      case 'foreach':
        return args.length === 3 ? this.#foreach(args[0]!, args[1]!, args[2]!) : unsupported()
      case 'while':
        return args.length === 2
          ? statement(`while (${this.#condition(parseExpression(args[0]!))}) ${this.#block(args[1]!)}`)
          : unsupported()
      case 'for': {
        if (args.length !== 4) unsupported()
        const clause = (word: Word): string =>
          parseBody(word)
            .map((one) => this.#part({ kind: 'command', commands: [one] }).text)
            .join(', ')
        return statement(
          `for (${clause(args[0]!)}; ${this.#condition(parseExpression(args[1]!))}; ${clause(args[2]!)}) ${this.#block(args[3]!)}`,
        )
      }
      case 'expr':
        return args.length === 1 ? this.#expression(parseExpression(args[0]!)) : this.#unbracedExpression(args)
      case 'catch':
        return this.#catch(args)
      case 'return':
      case 'break':
      case 'continue':
        return this.#jumps.includes(name) && args.length <= 1 && args.every((word) => literal(word) !== undefined)
          ? statement(name)
          : unsupported()
      default:
        return undefined
    }
  }

  /** Tcl evaluates substituted text again. Only arithmetic is translated, which fails unless the text is a number. */
  #unbracedExpression([left, middle, right, extra]: readonly Word[]): Code {
    const operator = literal(middle) ?? ''
    if (right === undefined || extra !== undefined || !/^[-+*/%]$/.test(operator)) unsupported()
    return this.#expression({
      kind: 'binary',
      operator,
      left: { kind: 'word', word: left! },
      right: { kind: 'word', word: right },
    })
  }

  #target(name: string = unsupported(), origin?: Code['origin']): string {
    const variable = variableOf(name, this.#scope)
    recordWrite(variable, this.#scope, origin)
    return variable.reference
  }

  #catch([body = unsupported(), name, extra]: readonly Word[]): Code {
    if (name === undefined) return simple('boolean', `catches(() => ${this.#block(body, [])})`)
    const [command, second] = parseBody(body)
    if (
      command === undefined ||
      second !== undefined ||
      extra !== undefined ||
      !/::|^(pool|b64decode|class|expr|set|string|lindex)$/.test(literal(command.words[0]) ?? '')
    )
      unsupported()
    const result = this.#command(command)
    const target = this.#target(literal(name))
    const text = result.type === 'void' ? `${result.text}\n${target} = ''` : `${target} = ${asString(result)}`
    return simple('boolean', `catches(() => ${block(text)}, (message) => (${target} = message))`)
  }

  #foreach(names: Word, values: Word, body: Word): Code {
    const list = this.#word(values)
    const origin = list.constant === undefined ? undefined : { values: elementsOf(list.constant) }
    const targets = elementsOf(literal(names) ?? '').map((name) => this.#target(name, origin))
    if (targets.length === 0) unsupported()
    const head =
      targets.length === 1
        ? `${targets[0]} of ${asList(list)}`
        : `[${targets.join(', ')}] of inGroups(${asList(list)}, ${targets.length})`
    return statement(`for (${head}) ${this.#block(body)}`)
  }

  /** A chain of `if`, because `break` in a Tcl switch belongs to the enclosing loop. */
  #switch(command: Command): Code {
    const { mode, nocase, subject, cases } = parseSwitch(command)
    const name = `subject${++this.#switches}`
    const fold = (code: Code): Code => (nocase ? lowerCase(code) : code)
    const test = (text: string): string => {
      const pattern = this.#text(text)
      if (mode === 'regexp') return `${regularExpression(pattern, nocase ? 'i' : '')}.test(${name})`
      return mode === 'glob'
        ? globTest(fold(pattern), simple('string', name)).text
        : `${name} === ${fold(pattern).text}`
    }
    const value = asString(fold(this.#word(subject)))
    const branches = cases.map(
      ({ patterns, isDefault, commands }) =>
        (isDefault ? '' : `if (${patterns.map(test).join(' || ')}) `) + block(this.body(commands)),
    )
    return statement(`const ${name} = ${value}\n${branches.join(' else ')}`)
  }
}
