/**
 * Finds credentials in iRules and policies. Viewers can read routes, maps and scripts, so such a rule is not translated.
 * The search is by the names of headers, cookies, parameters and variables. Pure.
 */
import type { Source } from '../../draft/draft.ts'
import type { F5Object } from '../file/objects.ts'
import { statementsOf, testsOf, type Block } from './program.ts'

const secretName =
  /passw|passphrase|secret|token|credential|authorization|(?:api|access|auth|aes|hmac|private|shared|sign(?:ing)?)[-_]?key|(?<![a-z])(?:pass|pwd?|psk|salt)(?![a-z])|^x-.*(?:auth|key)$|::key$/i
/** Texts that stand beside credentials: flags, schemes and paths. */
const publicText = /^(?:.?|true|false|yes|no|on|off|none|\^?(?:basic|bearer|digest|negotiate|ntlm)\W*|\/[a-z/._*-]*)$/i
const knownFormat =
  /PRIVATE KEY-----|\b(?:Basic|Bearer) (?!realm=|error=)(?=[\w+/.-]{0,200}[\d=])[\w+/.=-]{8}|:\/\/[\w.-]+:[^\s/@$[]+@|[?&"](?:\w{0,20}(?:token|secret|password)|api_?key)=[\w%-]{4}/

const word = String.raw`("[^"]{0,4096}"|\{[^{}]{0,4096}\}|[^\s"{}[\]()$;]{1,4096})`
const operator = '(?:==|!=|eq|ne|equals|contains|starts_with|ends_with|matches_glob|matches_regex)'
const assignment = new RegExp(
  String.raw`\b(?:set|append|(?:header|cookie) (?:insert|replace)(?: name)?) "?([\w:.()-]+)"? (?:value )?${word}`,
  'g',
)
const namedRead =
  /\[(?:HTTP::(?:header|cookie)(?: values?)?|URI::query (?:\[HTTP::uri\]|\$\w+)) ["{]?([\w.-]+)["}]? ?\]|\[HTTP::(password)\]|\$\{?([\w:]+)\}?/g
/** In these patterns, `§` stands for a credential of the request. */
const comparisons = [
  String.raw`§(?:[^[\]§{}&|]{0,40}\]){0,4}[")]? ?${operator} ?${word}`,
  String.raw`[ ({]${word} ${operator} (?:\[[\w: ]{1,40}){0,4}"?§`,
  String.raw`string (?:equal|compare|match) (?:-nocase )?(?:§ ${word}|${word} §)`,
].map((pattern) => new RegExp(pattern, 'g'))
const lookup = /\b(?:switch|class (?:match|lookup|search)|matchclass|lsearch) [^{]{0,200}§|§.{0,200}\[class lookup/

function isPrivate(text: string): boolean {
  const fixed = text.replace(/^["{]|["}]$/g, '').replaceAll(/\$\{?[\w:.-]+\}?|\[[^[\]]*\]+|§/g, '')
  return !publicText.test(fixed.trim())
}

/** Whether the name of a data group says that it holds credentials. */
export const holdsSecrets = (name: string): boolean => secretName.test(name) && !/ur[il]|path|host|page/i.test(name)

/** The lines that may hold a credential. @param rules those of one virtual server, which share variables */
export function secretsInRules(rules: readonly F5Object[]): Source[] {
  const lines = rules.flatMap((rule) =>
    (rule.body ?? '')
      .split('\n')
      .map((text, i) => ({
        text: text.trim().replaceAll(/\s+/g, ' '),
        source: { line: rule.line + i, text: rule.text, ...(rule.file !== undefined && { file: rule.file }) },
      }))
      .filter(({ text }) => !text.startsWith('#')),
  )
  /** Variables that are derived from a credential, or compared with one. */
  const variables = new Set<string>()
  const isSecret = (name: string): boolean => secretName.test(name.slice(0, 200)) || variables.has(name)
  const marked = (text: string): string =>
    text.replaceAll(namedRead, (read, field, password, variable) =>
      isSecret(field ?? password ?? variable) ? '§' : read,
    )
  const related = new RegExp(
    String.raw`\bset ([\w:]+) [^;]{0,200}§|§\]* ${operator} (?:"\w* ?)?\$\{?([\w:]+)|\$([\w:]+) ${operator} §`,
    'g',
  )
  for (const { text } of lines)
    for (const [, set, right, left] of marked(text).matchAll(related)) variables.add((set ?? right ?? left)!)
  const hasSecret = (text: string): boolean =>
    knownFormat.test(text) ||
    lookup.test(text) ||
    [...text.matchAll(assignment)].some(([, name, value]) => isSecret(name!) && isPrivate(value!)) ||
    comparisons.some((pattern) =>
      [...text.matchAll(pattern)].some(([, first, second]) => isPrivate((first ?? second)!)),
    )
  return lines.filter(({ text }) => hasSecret(marked(text))).map(({ source }) => source)
}

/** The first rule of a policy that may hold a credential. */
export function secretInPolicy(block: Block): Source | undefined {
  return statementsOf([block]).find((one) =>
    one.kind === 'header'
      ? secretName.test(one.name) && isPrivate(one.value)
      : testsOf(one).some(
          (test) =>
            test.operator !== 'header' &&
            secretName.test(test.subject.replace(/^\$\{\w+\.|\}$/g, '')) &&
            test.values.some(isPrivate),
        ),
  )?.source
}
