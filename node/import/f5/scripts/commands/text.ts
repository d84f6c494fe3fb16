/** Commands on strings, lists and URIs. */
import {
  asInteger,
  asList,
  asString,
  compound,
  concatenate,
  constant,
  constantOf,
  lowerCase,
  simple,
  stringOperand,
  unsupported,
  type Code,
} from '../values/code.ts'
import { globTest } from '../values/patterns.ts'
import { helper, splitOptions, taking, type Commands, type Translator } from './command.ts'

function withNocase(translate: (first: Code, second: Code) => Code): Translator {
  return taking(2, 3, (args) => {
    const [options, ...rest] = splitOptions(args, ['-nocase'], 2)
    const [first, second] = options.size > 0 ? rest.map(lowerCase) : rest
    return rest.length === 2 ? translate(first!, second!) : unsupported()
  })
}

function listHelper(type: Code['type'], name: string, minimum: number, maximum = minimum): Translator {
  return taking(minimum, maximum, ([list, ...rest]) =>
    simple(type, `${name}(${[asList(list), ...rest.map(asString)].join(', ')})`),
  )
}

const characterClasses = new Map([
  ['digit', '\\p{Nd}'],
  ['alpha', '\\p{L}'],
  ['alnum', '\\p{L}\\p{Nd}'],
  ['upper', '\\p{Lu}'],
  ['lower', '\\p{Ll}'],
  ['xdigit', '\\da-fA-F'],
])
const uriPart = (part: string): Translator =>
  taking(1, 1, ([uri]) => simple('string', `uriParts(${asString(uri)}).${part}`))

export const textCommands: Commands = {
  'string tolower': taking(1, 1, ([text]) => lowerCase(text)),
  'string toupper': helper('string', 'stringUpper', 1),
  'string length': taking(1, 1, ([text]) => simple('integer', `${stringOperand(text)}.length`)),
  'string index': helper('string', 'stringRange', 2),
  'string range': helper('string', 'stringRange', 3),
  'string replace': helper('string', 'stringReplace', 3, 4),
  'string first': helper('integer', 'stringFirst', 2, 3),
  'string last': helper('integer', 'stringLast', 2, 3),
  'string trim': helper('string', 'stringTrim', 1, 2),
  'string trimleft': helper('string', 'stringTrimLeft', 1, 2),
  'string trimright': helper('string', 'stringTrimRight', 1, 2),
  'string repeat': taking(2, 2, ([text, count]) =>
    simple('string', `${stringOperand(text)}.repeat(Math.max(0, ${asInteger(count)}))`),
  ),
  'string match': withNocase(globTest),
  'string equal': withNocase((a, b) => compound('boolean', `${stringOperand(a)} === ${stringOperand(b)}`)),
  'string compare': withNocase((a, b) => simple('integer', `stringCompare(${asString(a)}, ${asString(b)})`)),
  'string map'(args) {
    const [options, pairs, text, extra] = splitOptions(args, ['-nocase'], 2)
    if (extra !== undefined) unsupported()
    return simple('string', `stringMap(${asList(pairs)}, ${asString(text)}${options.size > 0 ? ', true' : ''})`)
  },
  'string is'([name, ...args]) {
    const [options, text, extra] = splitOptions(args, ['-strict'], 1)
    if (constantOf(name) === 'integer' && extra === undefined)
      return simple('boolean', `isIntegerText(${asString(text)}, ${options.size > 0})`)
    const characters = characterClasses.get(constantOf(name))
    if (characters === undefined || extra !== undefined) unsupported()
    return simple('boolean', `/^[${characters}]${options.size > 0 ? '+' : '*'}$/u.test(${asString(text)})`)
  },
  format([format, ...values]) {
    const parts = constantOf(format)
      .split(/(%.?)/)
      .filter(Boolean)
      .map((part) => {
        if (part === '%s') return values.shift() ?? unsupported()
        if (part === '%d') return simple('integer', asInteger(values.shift()))
        if (part === '%%') return constant('%')
        return part.startsWith('%') ? unsupported() : constant(part)
      })
    return values.length === 0 ? concatenate(parts) : unsupported()
  },

  list: (args) => simple('list', `[${args.map(asString).join(', ')}]`),
  split: helper('list', 'splitText', 1, 2),
  join: taking(1, 2, ([list, separator = constant(' ')]) =>
    simple('string', `${asList(list)}.join(${asString(separator)})`),
  ),
  concat: (args) =>
    simple('string', `[${args.map((text) => `stringTrim(${asString(text)})`).join(', ')}].filter(Boolean).join(' ')`),
  llength: taking(1, 1, ([list]) => simple('integer', `${asList(list)}.length`)),
  lindex: listHelper('string', 'listIndex', 2),
  lrange: listHelper('list', 'listRange', 3),
  lreplace: listHelper('list', 'listReplace', 3, Infinity),
  lsort(args) {
    const [options, list, extra] = splitOptions(args, ['-unique'], 1)
    if (extra !== undefined) unsupported()
    return simple('list', options.size > 0 ? `[...new Set(${asList(list)})].sort()` : `${asList(list)}.toSorted()`)
  },
  lsearch(args) {
    const at = args.slice(0, -3).findIndex((one) => one.constant === '-start')
    const [options, list, pattern, extra] = splitOptions(
      at < 0 ? args : args.toSpliced(at, 2),
      ['-exact', '-glob', '-inline'],
      2,
    )
    const isInline = options.delete('-inline')
    if (extra !== undefined || options.size > 1) unsupported()
    if (at >= 0 && !isInline) unsupported()
    const candidates = at < 0 ? asList(list) : `listRange(${asList(list)}, ${asString(args[at + 1])}, 'end')`
    if (isInline)
      return options.has('-exact')
        ? unsupported()
        : compound('string', `${candidates}.find(globMatch.bind(null, ${asString(pattern)})) ?? ''`)
    const search = options.has('-exact')
      ? `indexOf(${asString(pattern)})`
      : `findIndex(globMatch.bind(null, ${asString(pattern)}))`
    return simple('integer', `${asList(list)}.${search}`)
  },

  getfield: helper('string', 'getfield', 3),
  findstr: helper('string', 'findstr', 2, 4),
  substr: helper('string', 'substr', 2, 3),
  domain: helper('string', 'lastLabels', 2),
  md5: helper('string', 'md5Digest', 1),
  b64encode: helper('string', 'btoa', 1),
  b64decode: helper('string', 'decodeBase64', 1),
  'URI::decode': helper('string', 'uriDecode', 1),
  'URI::encode': helper('string', 'uriEncode', 1),
  'URI::query': helper('string', 'uriQuery', 1, 2),
  'URI::protocol': uriPart('protocol'),
  'URI::host': uriPart('host'),
  'URI::port': uriPart('port'),
  'URI::path': uriPart('path'),
  'URI::basename': uriPart('basename'),
}
