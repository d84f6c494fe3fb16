/** The text of an nginx.conf as a tree of directives. Pure. */
import type { Message } from '../../../messages/message.ts'
import { nginxMessages } from '../../../messages/en/nginx.ts'
import type { Files } from '../draft/files.ts'
import type { Source } from '../draft/draft.ts'

export interface Directive extends Source {
  readonly name: string
  readonly args: readonly string[]
  /** undefined: it ends with a semicolon. */
  readonly block: readonly Directive[] | undefined
}

interface Token {
  readonly text: string
  readonly line: number
  /** It was quoted: never a brace or semicolon. */
  readonly quoted: boolean
}

/** The braces of `${name}`, and those of a pattern such as `\d{2}`, belong to their word. The bound saves stack. */
const word = String.raw`(?:\\[^\n]|\$\{[^}]{0,99}\}|(?<=[\])}\w.*+])\{\d+(?:,\d*)?\}|[^\s;{}]){1,1000000}`
const quotedWord = String.raw`(["'])((?:\\[^]|(?!\1)[^\\]){0,1000000})\1?`
const controls: Readonly<Record<string, string>> = { t: '\t', r: '\r', n: '\n' }

function tokensOf(text: string): Token[] {
  const tokens: Token[] = []
  const pattern = new RegExp(String.raw`\s+|#[^\n]*|${quotedWord}|([;{}]|${word})`, 'y')
  let line = 1
  for (let found = pattern.exec(text); found !== null; found = pattern.exec(text)) {
    const [, , quoted, plain] = found
    // Skip a Lua block up to its closing brace.
    if (
      plain === '{' &&
      (tokens.at(-1)?.text.endsWith('_by_lua_block') || tokens.at(-2)?.text === 'set_by_lua_block')
    ) {
      for (let depth = 1; pattern.lastIndex < text.length; pattern.lastIndex++) {
        depth += Number(text[pattern.lastIndex] === '{') - Number(text[pattern.lastIndex] === '}')
        if (depth === 0) break
      }
    }
    const value =
      quoted?.replace(/\\(["'\\trn])/g, (_, char: string) => controls[char] ?? char) ??
      plain?.replace(/\\(["'\\])/g, '$1')
    if (value !== undefined) tokens.push({ text: value, line, quoted: quoted !== undefined })
    for (let at = found.index; at < pattern.lastIndex; at++) if (text[at] === '\n') line++
  }
  return tokens
}

/** Deepest nesting that is followed; a file of nothing but braces must not exhaust the stack. */
const maxDepth = 50

/**
 * @param file the path of an included file
 * @returns the directives, or what is wrong with the file
 */
export function readDirectives(
  text: string,
  file: string | undefined = undefined,
  environment: Files['environment'] = {},
): Directive[] | Message {
  // As in the templates of nginx's Docker image, only the names that have a value are replaced.
  const tokens = tokensOf(
    text.replace(/\$(?:\{(\w+)\}|(\w+))/g, (whole, braced?: string, plain?: string) =>
      Object.hasOwn(environment, braced ?? plain!) ? (environment[braced ?? plain!] ?? whole) : whole,
    ),
  )
  // Notes quote lines, and these directives have a secret.
  const secret = /\b(secure_link_(?:md5|secret)|auth_jwt_key|modsecurity_rules_remote)\s.*/
  const lines = text.split(/\r?\n/).map((line) => line.replace(secret, '$1 …'))
  const origin = file === undefined ? {} : { file }
  let at = 0
  const block = (depth: number): Directive[] | Message => {
    const directives: Directive[] = []
    if (depth > maxDepth) return nginxMessages.nestedTooDeeply()
    while (at < tokens.length) {
      const first = tokens[at]!
      if (first.text === '}' && !first.quoted) return directives
      const words: Token[] = []
      while (at < tokens.length && (tokens[at]!.quoted || !['{', '}', ';'].includes(tokens[at]!.text)))
        words.push(tokens[at++]!)
      const stop = tokens[at]
      if (stop === undefined || stop.text === '}')
        return nginxMessages.directiveNotEnded({ line: first.line, name: first.text })
      at++
      const [name, ...args] = words
      if (name === undefined) continue
      let inner: Directive[] | undefined
      if (stop.text === '{') {
        const result = block(depth + 1)
        if (!Array.isArray(result)) return result
        if (tokens[at]?.text !== '}') return nginxMessages.blockNotClosed({ line: name.line, name: name.text })
        at++
        inner = result
      }
      directives.push({
        name: name.text,
        args: args.map((token) => token.text),
        block: inner,
        line: name.line,
        text: lines[name.line - 1] ?? '',
        ...origin,
      })
    }
    return directives
  }
  const result = block(0)
  if (!Array.isArray(result)) return result
  return at < tokens.length ? nginxMessages.unexpectedBrace({ line: tokens[at]!.line }) : result
}

const dayMs = 86_400_000
const unitMs: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3600_000,
  d: dayMs,
  w: 7 * dayMs,
  M: 30 * dayMs,
  y: 365 * dayMs,
  '': 1000,
}

/** Milliseconds of a time of nginx: `30s`, `1m30s`, `1h 30m`, `10` (seconds). */
export function nginxMs(text: string | undefined): number | undefined {
  if (text === undefined || !/^(?=\d)(\d{1,15}(ms|[smhdwMy]) *)*\d{0,15}$/.test(text)) return undefined
  const parts = [...text.matchAll(/(\d+)(ms|[smhdwMy]|)/g)]
  return parts.reduce((total, [, number, unit]) => total + Number(number) * unitMs[unit!]!, 0)
}

/** Bytes of a size of nginx: `512`, `8k`, `10M`, `1g`. */
export function nginxBytes(text: string | undefined): number | undefined {
  const [, number, unit = ''] = /^(\d{1,15})([kmg]?)$/i.exec(text ?? '') ?? []
  return number === undefined ? undefined : Number(number) * 1024 ** ['', 'k', 'm', 'g'].indexOf(unit.toLowerCase())
}

/** The directives of a block at every depth. The lines of `types` are data. */
export function descendants(block: readonly Directive[] | undefined): Directive[] {
  return (block ?? []).flatMap((directive) => [
    directive,
    ...(directive.name === 'types' ? [] : descendants(directive.block)),
  ])
}

/** The `proxy_pass` or `grpc_pass` of a block. */
export function passOf(block: readonly Directive[] | undefined): Directive | undefined {
  return block?.find(({ name }) => name === 'proxy_pass' || name === 'grpc_pass')
}

/** nginx also accepts a modifier without a space behind it. */
export function headOf({ args }: Directive): { readonly modifier: string; readonly path: string } {
  const [, modifier = '', path = ''] = args.length > 1 ? ['', ...args] : /^(=|~\*?|\^~|)([^]*)$/.exec(args[0] ?? '')!
  return { modifier, path }
}
