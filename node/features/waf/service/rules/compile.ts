/** Turns a rule set's files into the text for libmodsecurity. No line of a file reaches the library verbatim. */
import { posix } from 'node:path'
import { wafMessages } from '../../messages/en.ts'
import { causeOf, MessageError, type Message } from '../../../../../messages/message.ts'
import { allowedOperator, notAllowed, patternOf, writeAction, writeOperator, writeVariables } from './allow-list.ts'
import { amended } from './amendments.ts'
import { DefaultActions } from './default-actions.ts'
import { whyIneffective } from './ineffective.ts'
import { ownRuleInfo } from './own-rules.ts'
import { reportActions, type RuleInfo } from './report.ts'
import { ruleFileNames, setupFile, uploadedFile, type RuleFiles } from './source.ts'
import {
  actionsOf,
  badSyntax,
  has,
  logicalLines,
  phaseOf,
  valueOf,
  variablesOf,
  wordsOf,
  type Place,
  type Rule,
} from './syntax.ts'

const maxRulesMiB = 8
/** Counted per use, because the library builds a search tree for each. */
const maxDataMiB = 2

export interface CompileOptions {
  /** Marks this engine's own text in the library's log lines (`report.ts`). */
  readonly marker: string
  /** Makes the content of a data file readable for the library. @returns its path */
  readonly storeData: (content: string) => string
  /** What messages call an uploaded text file. */
  readonly uploadName: string
}

interface PlacedText {
  readonly place: Place
  readonly text: string
}

export interface CompiledRules {
  /** From the setup file. */
  readonly setup: string
  readonly rules: string
  /** The text of `rules`, split by file. */
  readonly files: readonly { readonly path: string; readonly text: string }[]
  /** Such as `OWASP_CRS/4.1.0`; empty if the rule set does not say. */
  readonly version: string
  readonly info: ReadonlyMap<number, RuleInfo>
  /** The parts of `setup` and `rules`. */
  readonly directives: readonly PlacedText[]
  /** All regular expressions. */
  readonly patterns: readonly PlacedText[]
  /** What is valid but has no effect, with its file and line. */
  readonly warnings: readonly Message[]
}

/** @throws MessageError with the file and line */
export function compileRules(files: RuleFiles, options: CompileOptions): CompiledRules {
  const compiler = new Compiler(files, options)
  const setup = compiler.file(setupFile)
  const names = ruleFileNames(files)
  const compiled = names.map((path) => ({ path, text: compiler.file(path) }))
  const rules = compiled.map(({ text }) => text).join('')
  const { version, info, directives, patterns } = compiler
  const unread = [...files.keys()].filter((name) => /^plugins\/[^.].*\.conf$/.test(name) && !names.includes(name))
  const warnings = [...compiler.warnings(), ...unread.map((file) => wafMessages.pluginNotLoaded({ file }))]
  return { setup, rules, files: compiled, version, info, directives, patterns, warnings }
}

const at = (place: Place, cause: Message): Message => wafMessages.atLine({ ...place, cause })

class Compiler {
  version = ''
  readonly info = new Map<number, RuleInfo>()
  readonly directives: PlacedText[] = []
  readonly patterns: PlacedText[] = []
  readonly #files: RuleFiles
  readonly #options: CompileOptions
  readonly #defaults = new DefaultActions()
  readonly #warnings: Message[] = []
  readonly #ids = new Map<number, Place>()
  /** Each `skipAfter` whose marker has not followed yet. */
  #skips: PlacedText[] = []
  /** A rule that is not the Core Rule Set's has had `skip` or `skipAfter`. */
  #hasOwnJump = false
  #ruleBytes = 0
  #dataBytes = 0
  #path = ''
  /** What an error is about. */
  #place: Place = { file: '', line: 0 }
  /** The rules of a chain whose end has not been read yet. */
  #chain: Rule[] = []

  constructor(files: RuleFiles, options: CompileOptions) {
    this.#files = files
    this.#options = options
  }

  file(path: string): string {
    const content = this.#files.get(path) ?? ''
    const file = path === uploadedFile ? this.#options.uploadName : path
    this.#ruleBytes += content.length
    this.#checkSize()
    this.#path = path
    this.#defaults.beginFile(path === setupFile)
    let output = ''
    try {
      for (const next of logicalLines(content)) {
        this.#place = { file, line: next.line }
        const text = this.#directive(wordsOf(next.text))
        if (text !== '') this.directives.push({ place: this.#place, text })
        output += text
      }
      if (this.#chain.length > 0) throw badSyntax('chain')
    } catch (error) {
      throw new MessageError(wafMessages.atLine({ ...this.#place, cause: causeOf(error) }))
    }
    return output
  }

  /** After the last file. */
  warnings(): Message[] {
    const skips = this.#skips.map(({ place, text }) =>
      at(place, wafMessages.markerMissing({ name: text.slice(0, 80) })),
    )
    return [...this.#warnings, ...skips]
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
        return this.#rule({ place: this.#place, condition: [first, second], actions: actionsOf(third) })
      case 'secaction':
        expect(args.length === 1)
        return this.#rule({ place: this.#place, condition: undefined, actions: actionsOf(first) })
      case 'secmarker':
        expect(args.length === 1 && /^[\w.-]+$/.test(first))
        this.#skips = this.#skips.filter(({ text }) => text !== first)
        return `SecMarker "${first}"\n`
      case 'secruleremovebyid':
        expect(args.length > 0 && args.every((id) => /^\d{1,9}(?:-\d{1,9})?$/.test(id)))
        return args.map((id) => `SecRuleRemoveById ${id}\n`).join('')
      case 'secruleremovebytag':
        expect(args.length === 1 && /^[\w/.-]+$/.test(first))
        return `SecRuleRemoveByTag "${first}"\n`
      case 'secruleupdatetargetbyid':
        expect(args.length === 2 && /^\d{1,9}$/.test(first))
        return `SecRuleUpdateTargetById ${first} "${this.#variables(second)}"\n`
      case 'secruleupdatetargetbytag':
        expect(args.length === 2 && /^[\w/.-]+$/.test(first))
        return `SecRuleUpdateTargetByTag "${first}" "${this.#variables(second)}"\n`
      case 'seccomponentsignature':
        this.version ||= first.slice(0, 64)
        return ''
      case 'secdefaultaction':
        try {
          expect(args.length === 1)
          this.#defaults.set(actionsOf(first))
        } catch (error) {
          this.#warnings.push(wafMessages.atLine({ ...this.#place, cause: causeOf(error) }))
        }
        return ''
      // The engine keeps no collections.
      case 'seccollectiontimeout':
        return ''
      default:
        throw notAllowed(name)
    }
  }

  #rule(rule: Rule): string {
    this.#chain.push(rule)
    if (has(rule, 'chain')) return ''
    const written = this.#chain.splice(0)
    const isStock = this.#isStock(written[0]!)
    const chain = this.#defaults.apply(isStock ? written.with(0, amended(written[0]!)) : written, isStock)
    const first = chain[0]!
    const parts = chain.map(({ place, condition, actions }) => {
      this.#place = place
      return {
        place,
        variables: condition && this.#variables(condition[0]),
        operator: condition && allowedOperator(condition[1]),
        actions: actions.flatMap((action) => writeAction(action) ?? []),
      }
    })
    this.#place = first.place
    const reason = isStock
      ? undefined
      : whyIneffective(chain, !this.#path.startsWith('rules/') && !this.#path.endsWith('-after.conf'))
    if (reason !== undefined) this.#warnings.push(at(first.place, reason))
    const isOmitted = parts.some(({ variables, operator }) => variables !== undefined && operator === undefined)
    // Responses are not inspected.
    if (isOmitted || phaseOf(first) > 2) return ''
    this.#hasOwnJump ||= !isStock && chain.some((one) => has(one, 'skip', 'skipafter'))
    parts[0]!.actions.push(...this.#missingPhase(chain), ...this.#report(first, chain.length > 1))
    const marker = valueOf(first, 'skipafter')
    if (marker !== undefined && !isStock) this.#skips.push({ place: first.place, text: marker })
    const lines = parts.map(({ place, variables, operator, actions }) => {
      this.#place = place
      const start =
        operator === undefined
          ? 'SecAction'
          : `SecRule ${variables} "${writeOperator(operator, (name) => this.#dataFile(name))}"`
      if (operator?.name === 'rx') this.patterns.push({ place, text: patternOf(operator) })
      return `${start} "${actions.join(',') || 't:none'}"\n`
    })
    this.#place = first.place
    if (first.condition !== undefined) this.#claimId(first)
    return lines.join('')
  }

  /** A jump acts within one phase, so moving a rule behind one would change which rules it skips. */
  #missingPhase(chain: readonly Rule[]): string[] {
    if (!this.#defaults.lacksPhaseTwo(chain)) return []
    if (!this.#hasOwnJump) return ['phase:2']
    this.#warnings.push(at(chain[0]!.place, wafMessages.phaseAfterJump()))
    return []
  }

  /** Whether the rule is one of the Core Rule Set's, which reserves these ids. */
  #isStock(rule: Rule): boolean {
    return this.#path !== uploadedFile && /^9\d{5}$/.test(valueOf(rule, 'id') ?? '')
  }

  #variables(text: string): string {
    const variables = variablesOf(text)
    for (const { name, selector } of variables)
      if (name !== 'XML' && selector.startsWith('/'))
        this.patterns.push({ place: this.#place, text: selector.slice(1, -1) })
    return writeVariables(variables)
  }

  /** The library refuses a second `SecRule` with an id, but does not say where either is. */
  #claimId(rule: Rule): void {
    const id = Number(valueOf(rule, 'id'))
    const other = this.#ids.get(id)
    if (ownRuleInfo.has(id)) throw new MessageError(wafMessages.reservedId({ id }))
    if (other !== undefined) throw new MessageError(wafMessages.duplicateId({ id, ...other }))
    this.#ids.set(id, rule.place)
  }

  /** The actions that make a matching rule appear in events. */
  #report(rule: Rule, isChain: boolean): string[] {
    const id = Number(valueOf(rule, 'id'))
    if (Number.isNaN(id)) throw badSyntax('id')
    const text = valueOf(rule, 'msg')
    const denies = has(rule, 'deny', 'drop')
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
    const content = this.#files.get(`${posix.dirname(this.#path)}/${name}`)
    if (content === undefined) throw new MessageError(wafMessages.dataFileMissing({ name: name.slice(0, 80) }))
    this.#dataBytes += content.length
    this.#checkSize()
    return this.#options.storeData(content)
  }
}
