/**
 * What nodes say in English, read from their source: what `src/words/said-ko` has to know. A text with values in it comes with marks in their places
 * (`§1`), and one that says one thing or another comes once for each of them.
 */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import ts from 'typescript'

export interface Source {
  /** Patterns of files, from the root of the project. */
  readonly files: readonly string[]
  readonly except?: RegExp
  /**
   * Functions and constants whose texts reach no console; of calls with such a name, or such a text among their arguments, the arguments.
   * Logs are never looked at.
   */
  readonly without?: readonly string[]
  /** An `Error` is caught and shown; else it is a bug that ends the process. */
  readonly errors?: boolean
}
export interface NodeText {
  /** File and line. */
  readonly at: string
  readonly text: string
}

const root = join(import.meta.dirname, '..')
/** Words with a space between them: names, codes and addresses have none. */
const prose = /[a-z]{2,}[,;:]? [a-z`"§(]|§\d* [a-z]{2,}/

/** Nothing behind a colon: what comes of two parts that are never both left out. */
const hollow = /:(?: ?\.| ?$|  )/

/** Whether a text has words that a translation must not leave as they are. */
export function isProse(text: string): boolean {
  return prose.test(text)
}

export function nodeTexts({ files, except, without = [], errors = false }: Source): NodeText[] {
  const isRead = (file: string): boolean =>
    !/\.test\.ts$|\/test-[^/]*$|\/(?:fixture|testing)\//.test(file) && except?.test(file) !== true
  return globSync([...files], { cwd: root })
    .filter(isRead)
    .sort()
    .flatMap((file) => {
      const source = ts.createSourceFile(file, readFileSync(join(root, file), 'utf8'), ts.ScriptTarget.Latest, true)
      return new Reader(source, without, errors).read()
    })
}

class Reader {
  readonly #source: ts.SourceFile
  readonly #without: ReadonlySet<string>
  readonly #errors: boolean
  readonly #found: { readonly node: ts.Node; readonly texts: readonly string[] }[] = []
  /** Constants that are a part of another text, and were read there. */
  readonly #parts = new Set<ts.Node>()

  constructor(source: ts.SourceFile, without: readonly string[], errors: boolean) {
    this.#source = source
    this.#without = new Set([...without, ...describedBy(source)])
    this.#errors = errors
  }

  read(): NodeText[] {
    this.#visit(this.#source)
    return this.#found
      .filter(({ node }) => !this.#parts.has(node))
      .flatMap(({ node, texts }) => {
        const { line } = this.#source.getLineAndCharacterOfPosition(node.getStart())
        // What joins a part to the text before it is no word.
        const sentences = texts
          .map((text) => text.replace(/^[,;:.]? /, ''))
          .filter((text) => prose.test(text) && !hollow.test(text))
        return sentences.map((text) => ({ at: `${this.#source.fileName}:${line + 1}`, text }))
      })
  }

  #visit(node: ts.Node): void {
    if (this.#isSilent(node)) return
    if (isText(node)) this.#found.push({ node, texts: numbered(this.#textsOf(node)) })
    else ts.forEachChild(node, (child) => this.#visit(child))
  }

  #isSilent(node: ts.Node): boolean {
    if (ts.isImportDeclaration(node) || ts.isExportDeclaration(node) || ts.isTypeNode(node)) return true
    if (ts.isPropertyAssignment(node))
      return ['title', 'summary', 'description'].includes(nameOf(node.name)) || this.#without.has(nameOf(node.name))
    if (ts.isFunctionDeclaration(node) || ts.isMethodDeclaration(node) || ts.isVariableDeclaration(node))
      return node.name !== undefined && this.#without.has(nameOf(node.name))
    if (ts.isNewExpression(node))
      return this.#without.has(nameOf(node.expression)) || (nameOf(node.expression).endsWith('Error') && !this.#errors)
    if (!ts.isCallExpression(node)) return false
    const name = nameOf(ts.isPropertyAccessExpression(node.expression) ? node.expression.name : node.expression)
    return (
      name === 'log' ||
      this.#without.has(name) ||
      node.arguments.some((one) => ts.isStringLiteral(one) && this.#without.has(one.text))
    )
  }

  /** Every wording of an expression; values have the mark `§`. */
  #textsOf(node: ts.Expression): string[] {
    if (ts.isStringLiteralLike(node)) return [node.text]
    if (
      ts.isParenthesizedExpression(node) ||
      ts.isAsExpression(node) ||
      ts.isSatisfiesExpression(node) ||
      ts.isNonNullExpression(node)
    )
      return this.#textsOf(node.expression)
    if (ts.isConditionalExpression(node)) return [...this.#textsOf(node.whenTrue), ...this.#textsOf(node.whenFalse)]
    if (ts.isTemplateExpression(node))
      return joined([
        [node.head.text],
        ...node.templateSpans.flatMap(({ expression, literal }) => [this.#textsOf(expression), [literal.text]]),
      ])
    if (ts.isBinaryExpression(node) && isText(node))
      return joined([this.#textsOf(node.left), this.#textsOf(node.right)])
    if (ts.isCallExpression(node) && node.expression.getText() === 'JSON.stringify') return ['"§"']
    const constant = ts.isIdentifier(node) ? constantOf(node) : undefined
    const texts = constant === undefined ? [] : this.#textsOf(constant)
    if (constant === undefined || texts.every((text) => text.includes('§') && !prose.test(text))) return ['§']
    this.#parts.add(constant)
    return texts
  }
}

/** Functions that take a `description`, which is for the reference and the API's document. */
function describedBy(source: ts.SourceFile): string[] {
  return source.statements
    .flatMap((statement) => (ts.isVariableStatement(statement) ? [...statement.declarationList.declarations] : []))
    .filter(
      ({ initializer }) =>
        initializer !== undefined &&
        ts.isArrowFunction(initializer) &&
        initializer.parameters.some(({ name }) => name.getText() === 'description'),
    )
    .map(({ name }) => name.getText())
}

function isText(node: ts.Node): node is ts.Expression {
  if (ts.isStringLiteralLike(node) || ts.isTemplateExpression(node)) return true
  if (ts.isConditionalExpression(node)) return isText(node.whenTrue) && isText(node.whenFalse)
  return (
    ts.isBinaryExpression(node) &&
    node.operatorToken.kind === ts.SyntaxKind.PlusToken &&
    (isText(node.left) || isText(node.right))
  )
}

/** The first wording of every part, then each other one by itself: not all of them with each other, which would be very many. */
function joined(parts: readonly (readonly string[])[]): string[] {
  const first = parts.map(([text = '']) => text)
  const others = parts.flatMap((texts, at) => texts.slice(1).map((text) => first.with(at, text).join('')))
  return [first.join(''), ...others]
}

function numbered(texts: readonly string[]): string[] {
  return [...new Set(texts)].map((text) => {
    let count = 0
    return text.replaceAll('§', () => `§${++count}`)
  })
}

/** What the constant of this name is, where it is seen from here. */
function constantOf(identifier: ts.Identifier): ts.Expression | undefined {
  for (let scope: ts.Node = identifier.parent; scope !== undefined; scope = scope.parent) {
    if (ts.isFunctionLike(scope) && scope.parameters.some(({ name }) => name.getText() === identifier.text))
      return undefined
    if (!ts.isBlock(scope) && !ts.isSourceFile(scope)) continue
    for (const statement of scope.statements) {
      if (!ts.isVariableStatement(statement)) continue
      const found = statement.declarationList.declarations.find(({ name }) => name.getText() === identifier.text)
      if (found !== undefined) return found.initializer
    }
  }
  return undefined
}

function nameOf(node: ts.Node): string {
  return ts.isIdentifier(node) || ts.isPrivateIdentifier(node) ? node.text.replace(/^#/, '') : ''
}
