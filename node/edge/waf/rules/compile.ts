/** Turns the files of a rule set into the text that libmodsecurity gets. No line of a file reaches the library as it was. */
import { posix } from 'node:path'
import { wafMessages } from '../../../../messages/en/filters/waf.ts'
import { causeOf, MessageError } from '../../../../messages/message.ts'
import { allowedOperator, notAllowed, writeAction, writeOperator, writeVariables } from './allow-list.ts'
import { reportActions, type RuleInfo } from './report.ts'
import { ruleFileNames, setupFile, type RuleFiles } from './source.ts'
import { actionsOf, badSyntax, logicalLines, variablesOf, wordsOf, type Action } from './syntax.ts'

const maxRulesMiB = 8
/** Counted per use, because the library builds a search tree for each. */
const maxDataMiB = 2

export interface CompileOptions {
  /** Marks this engine's own text in the library's log lines (`report.ts`). */
  readonly marker: string
  /** Makes the content of a data file readable for the library. @returns its path */
  readonly storeData: (content: string) => string
}

export interface CompiledRules {
  /** From the setup file. */
  readonly setup: string
  readonly rules: string
  /** Such as `OWASP_CRS/4.1.0`; empty if the rule set does not say. */
  readonly version: string
  readonly info: ReadonlyMap<number, RuleInfo>
}

/** @throws MessageError with the file and line */
export function compileRules(files: RuleFiles, options: CompileOptions): CompiledRules {
  const compiler = new Compiler(files, options)
  const setup = compiler.file(setupFile)
  const rules = ruleFileNames(files).map((name) => compiler.file(name))
  return { setup, rules: rules.join(''), version: compiler.version, info: compiler.info }
}

/** A `SecRule`, or a `SecAction` without variables and operator. */
interface Rule {
  readonly condition: readonly [variables: string, operator: string] | undefined
  readonly actions: readonly Action[]
}

const valueOf = ({ actions }: Rule, name: string): string | undefined =>
  actions.findLast((one) => one.name === name)?.value
const has = (rule: Rule, name: string): boolean => valueOf(rule, name) !== undefined

class Compiler {
  version = ''
  readonly info = new Map<number, RuleInfo>()
  readonly #files: RuleFiles
  readonly #options: CompileOptions
  #ruleBytes = 0
  #dataBytes = 0
  #folder = ''
  /** The rules of a chain whose end has not been read yet. */
  #chain: Rule[] = []

  constructor(files: RuleFiles, options: CompileOptions) {
    this.#files = files
    this.#options = options
  }

  file(file: string): string {
    const content = this.#files.get(file) ?? ''
    this.#ruleBytes += content.length
    this.#checkSize()
    this.#folder = posix.dirname(file)
    let output = ''
    let line = 0
    try {
      for (const next of logicalLines(content)) {
        line = next.line
        output += this.#directive(wordsOf(next.text))
      }
      if (this.#chain.length > 0) throw badSyntax('chain')
    } catch (error) {
      throw new MessageError(wafMessages.atLine({ file, line, cause: causeOf(error) }))
    }
    return output
  }

  #checkSize(): void {
    if (this.#ruleBytes > maxRulesMiB * 2 ** 20 || this.#dataBytes > maxDataMiB * 2 ** 20)
      throw new MessageError(wafMessages.tooLarge({ rules: maxRulesMiB, data: maxDataMiB }))
  }

  #directive([name = '', ...args]: readonly string[]): string {
    const [first = '', second = '', third = ''] = args
    const expect = (isValid: boolean): void => {
      if (!isValid) throw badSyntax([name, ...args].join(' '))
    }
    expect(this.#chain.length === 0 || name.toLowerCase() === 'secrule')
    switch (name.toLowerCase()) {
      case 'secrule':
        expect(args.length === 2 || args.length === 3)
        return this.#rule({ condition: [first, second], actions: actionsOf(third) })
      case 'secaction':
        expect(args.length === 1)
        return this.#rule({ condition: undefined, actions: actionsOf(first) })
      case 'secmarker':
        expect(args.length === 1 && /^[\w.-]+$/.test(first))
        return `SecMarker "${first}"\n`
      case 'secruleremovebyid':
        expect(args.length > 0 && args.every((id) => /^\d{1,9}(?:-\d{1,9})?$/.test(id)))
        return args.map((id) => `SecRuleRemoveById ${id}\n`).join('')
      case 'secruleremovebytag':
        expect(args.length === 1 && /^[\w/.-]+$/.test(first))
        return `SecRuleRemoveByTag "${first}"\n`
      case 'secruleupdatetargetbyid':
        expect(args.length === 2 && /^\d{1,9}$/.test(first))
        return `SecRuleUpdateTargetById ${first} "${writeVariables(variablesOf(second))}"\n`
      case 'secruleupdatetargetbytag':
        expect(args.length === 2 && /^[\w/.-]+$/.test(first))
        return `SecRuleUpdateTargetByTag "${first}" "${writeVariables(variablesOf(second))}"\n`
      case 'seccomponentsignature':
        this.version ||= first.slice(0, 64)
        return ''
      // The engine always uses anomaly scoring, and keeps no collections.
      case 'secdefaultaction':
      case 'seccollectiontimeout':
        return ''
      default:
        throw notAllowed(name)
    }
  }

  #rule(rule: Rule): string {
    this.#chain.push(rule)
    if (has(rule, 'chain')) return ''
    const chain = this.#chain.splice(0)
    const parts = chain.map(({ condition, actions }) => ({
      variables: condition && writeVariables(variablesOf(condition[0])),
      operator: condition && allowedOperator(condition[1]),
      actions: actions.flatMap((action) => writeAction(action) ?? []),
    }))
    const isOmitted = parts.some(({ variables, operator }) => variables !== undefined && operator === undefined)
    // Responses are not inspected.
    if (isOmitted || !['1', '2', 'request'].includes(valueOf(chain[0]!, 'phase') ?? '2')) return ''
    parts[0]!.actions.push(...this.#report(chain[0]!, chain.length > 1))
    const lines = parts.map(({ variables, operator, actions }) => {
      const start =
        operator === undefined
          ? 'SecAction'
          : `SecRule ${variables} "${writeOperator(operator, (name) => this.#dataFile(name))}"`
      return `${start} "${actions.join(',') || 't:none'}"\n`
    })
    return lines.join('')
  }

  /** The actions that make a matching rule appear in events. */
  #report(rule: Rule, isChain: boolean): string[] {
    const id = Number(valueOf(rule, 'id'))
    if (Number.isNaN(id)) throw badSyntax('id')
    const text = valueOf(rule, 'msg')
    const denies = has(rule, 'deny') || has(rule, 'drop')
    if (!denies && (text === undefined || has(rule, 'nolog'))) return []
    const score = denies ? /%\{tx\.\w*anomaly_score\}/i.exec(text ?? '')?.[0] : undefined
    // Macros would put values of the request into the message.
    const message = Buffer.from(text ?? '', 'latin1')
      .toString()
      .replace(/ ?\([^()]*%\{[^()]*\)|%\{[^}]*\}|\\(?=')/g, '')
    this.info.set(id, { message: message.slice(0, 200), isChain, isScore: score !== undefined })
    return reportActions(this.#options.marker, id, isChain, score)
  }

  #dataFile(name: string): string {
    const content = this.#files.get(`${this.#folder}/${name}`)
    if (content === undefined) throw new MessageError(wafMessages.dataFileMissing({ name: name.slice(0, 80) }))
    this.#dataBytes += content.length
    this.#checkSize()
    return this.#options.storeData(content)
  }
}
