/**
 * The document as YAML text: reading it with a line and column for every problem, and writing it so that two revisions
 * differ only where they differ. YAML 1.2 core schema, strict: no duplicate keys, no unknown tags, one document; text
 * that other programs read differently is refused or, when writing, quoted.
 */
import { Composer, isMap, isScalar, isSeq, Lexer, LineCounter, Parser } from 'yaml'
import type { CST, Document, Node, Pair, ScalarTag } from 'yaml'
import { configMessages } from '../../../messages/en/config.ts'
import { coded, type Message } from '../../../messages/message.ts'
import { isUnknownField, pointerToken, ProblemList } from '../schema/complete.ts'
import { documentLimits, type ConfigurationDocument, type Problem } from '../schema/document.ts'
import { withoutFilledSwitches } from '../operational/slots.ts'
import { validateInput } from '../typed.ts'
import { asTyped, type ValidationResult } from '../validate.ts'
import { atOnce, type Steps } from '../../base/slices/steps.ts'
import { partLists } from '../schema/canonical.ts'
import type { Fields } from '../values/fields.ts'
import { perPart } from '../values/per-part.ts'
import { readSimpleYaml, simpleLocator } from './simple-yaml.ts'
import { followAlias, pairsOf, plainValue, resolveAliases, type AliasTargets } from './yaml-aliases.ts'
import { syntaxCause } from '../yaml-causes.ts'
import { syntaxMessage } from '../../../messages/yaml/syntax.ts'
import { findExcess, tooDeepAt, yamlLimits, type Excess } from './yaml-limits.ts'
import type { Revision } from '../revision/revision.ts'

/** Parsed YAML, before it is validated as a configuration document. */
export type YamlReading =
  | {
      readonly ok: true
      readonly value: unknown
      /** Where a problem of the value is in the text, 1-based. */
      locate(problem: Problem): { readonly line: number; readonly column: number }
      /** How the scalar at a JSON pointer is written. */
      spelling(field: string): string | undefined
      readonly document: Document.Parsed
      readonly aliases: AliasTargets
    }
  | Unread

export type ValueReading = Omit<Extract<YamlReading, { ok: true }>, 'document' | 'aliases'> | Unread

/** The library is fast enough for shorter texts. */
const simpleFromLength = 32 * 1024

type Unread = Extract<ValidationResult, { ok: false }>

/** Reads, normalizes and validates. Never throws; every problem has a 1-based line and column. */
export function parseYaml(text: string, known?: Revision): ValidationResult {
  const read = readValue(text)
  if (!read.ok) return read
  const result = validateInput(read.value, { spelling: read.spelling, known })
  if (result.ok) return result
  return { ok: false, problems: result.problems.map((problem) => ({ ...problem, ...read.locate(problem) })) }
}

/** `readYaml` without the syntax tree, and many times faster for a long text that `simple-yaml.ts` can read. */
export function readValue(text: string, tags?: readonly ScalarTag[]): ValueReading {
  if (text.length < simpleFromLength) return readYaml(text, tags)
  const overLimit = atOnce(limitSteps(text))
  if (overLimit !== undefined) return overLimit
  const value = readSimpleYaml(text)
  if (value === undefined) return readYaml(text, tags)
  let offsetOf: ReturnType<typeof simpleLocator> | undefined
  const locateProblem = (problem: Problem): ReturnType<typeof positionIn> =>
    positionIn(text, (offsetOf ??= simpleLocator(text))(problem.field, isUnknownField(problem)))
  return { ok: true, value, spelling: () => undefined, locate: locateProblem }
}

/**
 * Reads a text that is a document or a part of one. Never throws; every problem has a 1-based line and column.
 * @param tags the custom tags that it may have
 */
export function readYaml(written: string, tags: readonly ScalarTag[] = []): YamlReading {
  // A lone CR is a line break (YAML 1.2, section 5.4), but the parser would take the next line as part of a comment.
  const text = written.replaceAll(/\r(?!\n)/g, '\n')
  const overLimit = atOnce(limitSteps(text))
  if (overLimit !== undefined) return overLimit
  const lines = new LineCounter()
  const parsed = parse(text, lines, tags)
  if (!Array.isArray(parsed)) return refusedAt(text, parsed)
  const [document, second] = parsed
  if (document === undefined) return refused(configMessages.yamlEmpty())
  if (second !== undefined) {
    const message = configMessages.yamlSecondDocument()
    return { ok: false, problems: [{ field: '', ...coded('message', message), ...position(lines, second.range[0]) }] }
  }
  const faults = [...document.errors, ...document.warnings]
  if (faults.length > 0) {
    const problems = faults
      .slice(0, ProblemList.limit)
      .map((fault) => ({
        field: '',
        ...coded('message', syntaxMessage(fault, text)),
        ...position(lines, fault.pos[0]),
      }))
    const cause = syntaxCause(
      text,
      problems.map(({ line }) => line),
    )
    return { ok: false, problems: cause === undefined ? problems : [cause, ...problems].slice(0, ProblemList.limit) }
  }
  const structure = checkStructure(document, lines)
  if (structure.length > 0) return { ok: false, problems: structure }

  const aliases = resolveAliases(document.contents)
  if ('message' in aliases) return refusedAt(text, aliases)
  const value = plainValue(document.contents, aliases)
  if (value === null || value === undefined) return refused(configMessages.yamlEmpty())
  const offsetOf = (problem: Problem): number => locate(document, aliases, problem)
  const spelling = (field: string): string | undefined => spellingAt(document, aliases, field)
  return { ok: true, value, document, aliases, spelling, locate: (problem) => position(lines, offsetOf(problem)) }
}

/** The refusal of a text that exceeds a limit, if it does. Does not parse the text, and is fast at any size. */
export function* limitSteps(text: string): Steps<Unread | undefined> {
  const bytes = Buffer.byteLength(text)
  if (bytes > documentLimits.yamlBytes) {
    return refused(configMessages.yamlTooLarge({ max: documentLimits.yamlBytes, bytes }))
  }
  const excess = yield* findExcess(text)
  return excess === undefined ? undefined : refusedAt(text, excess)
}

function refusedAt(text: string, { message, offset }: Excess): Unread {
  return { ok: false, problems: [{ field: '', ...coded('message', message), ...positionIn(text, offset) }] }
}

function positionIn(text: string, offset: number): { line: number; column: number } {
  let line = 1
  let lineStart = 0
  for (let at = text.indexOf('\n'); at >= 0 && at < offset; at = text.indexOf('\n', at + 1)) {
    line++
    lineStart = at + 1
  }
  return { line, column: offset - lineStart + 1 }
}

function refused(message: Message): Unread {
  return { ok: false, problems: [{ field: '', ...coded('message', message), line: 1, column: 1 }] }
}

function position(lines: LineCounter, offset: number): { line: number; column: number } {
  const { line, col } = lines.linePos(offset)
  return { line: Math.max(line, 1), column: Math.max(col, 1) }
}

/**
 * Tokens first, without recursion; then their depth; only then the composer, which recurses. At most two documents are
 * composed.
 */
function parse(text: string, lines: LineCounter, tags: readonly ScalarTag[]): Document.Parsed[] | Excess {
  const tokens: CST.Token[] = []
  const parser = new Parser(lines.addNewLine)
  lines.addNewLine(0)
  let documents = 0
  for (const lexeme of new Lexer().lex(text)) {
    for (const token of parser.next(lexeme)) {
      tokens.push(token)
      if (token.type === 'document') documents++
    }
    if (documents >= 2) break
    // Besides the open collections, the stack holds the document and a scalar.
    if (parser.stack.length > yamlLimits.depth + 2) return tooDeepAt(parser.offset)
  }
  if (documents < 2) tokens.push(...parser.end())
  const deep = tooDeep(tokens)
  if (deep !== undefined) return deep
  // Duplicate keys are checked below, because the library's check takes quadratic time.
  const composer = new Composer({
    version: '1.2',
    schema: 'core',
    strict: true,
    resolveKnownTags: false,
    customTags: [...tags],
    uniqueKeys: false,
    prettyErrors: false,
  })
  return [...composer.compose(tokens)] as Document.Parsed[]
}

function tooDeep(tokens: readonly CST.Token[]): Excess | undefined {
  const stack: { token: CST.Token; depth: number }[] = tokens.map((token) => ({ token, depth: 0 }))
  for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
    const { token, depth } = next
    if (depth > yamlLimits.depth) return tooDeepAt(token.offset)
    const push = (child: CST.Token | null | undefined): void => {
      if (child !== null && child !== undefined) stack.push({ token: child, depth: depth + 1 })
    }
    if (token.type === 'document') push(token.value)
    else if ('items' in token) {
      for (const item of token.items) {
        push(item.key)
        push(item.value)
      }
    }
  }
  return undefined
}

/** Duplicate keys, and keys that are not text. */
function checkStructure(document: Document.Parsed, lines: LineCounter): Problem[] {
  const problems: Problem[] = []
  const visit = (node: unknown, field: string): void => {
    if (problems.length >= ProblemList.limit) return
    if (isSeq(node)) {
      for (const [index, item] of node.items.entries()) visit(item, `${field}/${index}`)
    } else if (isMap(node)) {
      const seen = new Map<string, number>()
      for (const pair of node.items as Pair<Node, Node | null>[]) {
        const at = position(lines, startOf(pair.key) ?? startOf(node) ?? 0)
        if (!isScalar(pair.key)) {
          problems.push({ field, ...coded('message', configMessages.yamlComplexKey()), ...at })
          continue
        }
        const key = String(pair.key.value)
        const first = seen.get(key)
        const below = `${field}/${pointerToken(key)}`
        if (first === undefined) seen.set(key, at.line)
        else
          problems.push({ field: below, ...coded('message', configMessages.yamlDuplicateKey({ line: first })), ...at })
        visit(pair.value, below)
      }
    }
  }
  visit(document.contents, '')
  return problems
}

function startOf(node: unknown): number | undefined {
  const range = (node as { range?: readonly number[] | null } | null | undefined)?.range
  return range?.[0]
}

/**
 * Offset of the field that a JSON pointer names: of its value; of its key if it is unknown or has no value; of the
 * enclosing object if it is missing.
 */
function locate(document: Document.Parsed, aliases: AliasTargets, problem: Problem): number {
  const ofKey = isUnknownField(problem)
  let node: unknown = document.contents
  let offset = startOf(node) ?? 0
  const tokens = problem.field.split('/').slice(1)
  for (const [index, token] of tokens.entries()) {
    const key = token.replaceAll('~1', '/').replaceAll('~0', '~')
    node = followAlias(node, aliases)
    if (isSeq(node)) {
      node = node.items[Number(key)]
      offset = startOf(node) ?? offset
    } else if (isMap(node)) {
      const pair = pairsOf(node, aliases).find((item) => isScalar(item.key) && String(item.key.value) === key)
      if (pair === undefined) return offset
      node = pair.value
      offset = startOf(pair.key) ?? offset
      if (ofKey && index === tokens.length - 1) return offset
      if (isScalar(node) && node.value !== null) offset = startOf(node) ?? offset
    } else return offset
  }
  return offset
}

/** The source of the scalar at a pointer of schema fields. A scalar may stand for a list of one. */
function spellingAt(document: Document.Parsed, aliases: AliasTargets, field: string): string | undefined {
  let node: unknown = document.contents
  for (const token of field.split('/').slice(1)) {
    if (isSeq(node)) node = node.items[Number(token)]
    else if (isMap(node)) node = pairsOf(node, aliases).find(({ key }) => isScalar(key) && key.value === token)?.value
    node = followAlias(node, aliases)
  }
  return isScalar(node) ? node.source : undefined
}

export interface YamlOptions {
  /** Leaves out what equals its default, as a person would: for files in git and for diffs. Default: false. */
  readonly omitDefaults?: boolean
}

/**
 * The document as YAML, in the schema's order. It has one value a line, except in sites. `parseYaml` of it gives the same
 * document.
 */
export function toYaml(document: ConfigurationDocument, options: YamlOptions = {}): string {
  return options.omitDefaults === true ? atOnce(typedYamlSteps(document)) : textOf(document)
}

/** For each list of the document, the lines of one of its parts. */
const typedPartTexts = new Map(
  partLists.map((list) => [
    list,
    perPart((part: object): string => {
      const typed = asTyped({ [list]: [part] } as unknown as ConfigurationDocument)
      return textOf({ [list]: typed[list] }).slice(`${list}:\n`.length)
    }),
  ]),
)

/** The YAML without defaults. Each part takes a step, and is written only once for all revisions that share it. */
export function* typedYamlSteps(document: ConfigurationDocument): Steps<string> {
  const partsIn = (list: string): readonly object[] =>
    typedPartTexts.has(list) ? (((document as Fields)[list] ?? []) as readonly object[]) : []
  const firstParts = partLists.flatMap((list) => (partsIn(list).length > 0 ? [[list, partsIn(list).slice(0, 1)]] : []))
  const pieces: string[] = []
  for (const [key, value] of Object.entries(asTyped({ ...document, ...(Object.fromEntries(firstParts) as object) }))) {
    pieces.push(partsIn(key).length > 0 ? `${key}:\n` : textOf({ [key]: value }))
    for (const part of partsIn(key)) yield void pieces.push(typedPartTexts.get(key)!(part))
  }
  return pieces.join('')
}

/** The YAML that users get and may save. It has all defaults but those such as `state: enabled`, which end a drain. */
export const toFullYaml = (document: ConfigurationDocument): string => textOf(withoutFilledSwitches(document))

const textOf = (fields: object): string => atOnce(yamlSteps(fields))

/** The text of a document's fields. Each part takes a step. */
export function* yamlSteps(fields: object): Steps<string> {
  const out: string[] = []
  for (const [key, value] of Object.entries(fields)) {
    if (Array.isArray(value) && value.length > 0 && value.every(isCollection)) {
      out.push(`${key}:`)
      for (const part of value) yield writeMap(part, '  - ', '    ', out, key === 'sites')
    } else writeValue(`${key}:`, value, '  ', out, false)
  }
  return `${out.join('\n')}\n`
}

const lineWidth = 120

/** @param isCompact a list or object that fits on its line is written in flow style */
function writeMap(map: object, first: string, indent: string, out: string[], isCompact: boolean): void {
  let lead = first
  for (const [key, value] of Object.entries(map)) {
    writeValue(`${lead}${keyText(key)}:`, value, `${indent}  `, out, isCompact)
    lead = indent
  }
  if (lead === first && Object.keys(map).length === 0) out.push(`${first}{}`)
}

function writeValue(lead: string, value: unknown, indent: string, out: string[], isCompact: boolean): void {
  if (!isCollection(value) || Object.keys(value).length === 0) return void out.push(`${lead} ${flowText(value)}`)
  const fits = (head: string, item: unknown): boolean => isCompact && head.length + flowText(item).length < lineWidth
  // Each object of a list has a line, so that a diff shows which one has changed.
  if (!(Array.isArray(value) && value.length > 1 && value.some(isCollection)) && fits(lead, value))
    return void out.push(`${lead} ${flowText(value)}`)
  out.push(lead)
  if (!Array.isArray(value)) return writeMap(value, indent, indent, out, isCompact)
  for (const item of value) {
    if (isCollection(item) && !fits(`${indent}-`, item)) writeMap(item, `${indent}- `, `${indent}  `, out, isCompact)
    else out.push(`${indent}- ${flowText(item)}`)
  }
}

const isCollection = (value: unknown): value is object => typeof value === 'object' && value !== null

function flowText(value: unknown): string {
  if (!isCollection(value)) return scalarText(value)
  if (Array.isArray(value)) return `[${value.map(flowText).join(', ')}]`
  return `{${Object.entries(value)
    .map(([key, inner]) => `${keyText(key)}: ${flowText(inner)}`)
    .join(', ')}}`
}

/** YAML 1.1 would read the key `on` in a pool's `hash` as true. */
const keyText = (key: string): string => (reserved.test(key) ? JSON.stringify(key) : key)

/** Words that YAML 1.1 or 1.2 readers take for something other than text; `e0` is a number without digits to some. */
const reserved = /^(?:null|true|false|yes|no|on|off|y|n|e[0-9]+)$/i
/** Text that no reader takes for anything else; all other text is quoted as in JSON, which YAML 1.2 contains. */
const plain = new RegExp(
  `^(?:${[
    /[A-Za-z/][A-Za-z0-9_./-]*/, // names, paths, host names
    /[0-9]+(?:ms|s|m|h)/, // durations
    /[1-5][0-9]{2}-[1-5][0-9]{2}/, // status codes
    /[0-9]{1,3}(?:\.[0-9]{1,3}){3}/, // IPv4
    /[0-9a-f]*[a-f][0-9a-f]*:[0-9a-f:]*[0-9a-f]/, // IPv6 that cannot be a number in base 60
  ]
    .map((expression) => expression.source)
    .join('|')})$`,
)

function scalarText(value: unknown): string {
  return typeof value === 'string' && needsQuotes(value) ? JSON.stringify(value) : String(value)
}

/** Whether some YAML parser would read the unquoted text as another type. */
export function needsQuotes(text: string): boolean {
  return !plain.test(text) || reserved.test(text)
}
