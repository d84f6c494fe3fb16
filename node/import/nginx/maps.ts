/** `map` and `geo` blocks as maps of the document. Pure. */
import { given, patternFault, type Part } from '../draft/draft.ts'
import { ignoringCase, networkOf } from '../draft/route-match.ts'
import { withOwnGroups } from './captures.ts'
import type { Directive } from './lines.ts'
import { decodedPath, encodedPath, matches, pathPattern, portable } from './patterns.ts'
import type { Variables } from './variables.ts'

/** The maps made from one block. They differ by what its variables hold where it is used. */
export interface Translations {
  readonly inputs: readonly string[]
  readonly names: Map<string, string | undefined>
}

/** Translates a value, which can name other maps. */
type TemplateOf = (text: string, context: Variables) => string | undefined

const maxDepth = 4

const sourceOf = ({ args }: Directive): string => (args.length > 1 ? args[0]! : '$remote_addr')

/** The variable that looks up a table; undefined: the table cannot be translated. */
export function mapOf(table: Directive, outer: Variables, templateOf: TemplateOf): string | undefined {
  const context = { ...outer, depth: (outer.depth ?? 0) + 1 }
  const { maps, budget, draft } = context
  if (table.name === 'split_clients' || context.depth > maxDepth) return undefined
  if (!maps.has(table)) {
    const text = [sourceOf(table), ...(table.block ?? []).flatMap(({ args }) => args)].join(' ')
    maps.set(table, { inputs: [...new Set(text.match(/\$(\{\D\w*\}|[a-z_]\w*)/gi))], names: new Map() })
  }
  const { inputs, names } = maps.get(table)!
  budget.left -= inputs.length
  if (budget.left < 0) return undefined
  const key = JSON.stringify(inputs.map((input) => templateOf(input, context)))
  if (!names.has(key)) {
    budget.left -= table.block?.length ?? 0
    const settings = settingsOf(table, context, templateOf)
    names.set(key, settings && `map.${draft.map(table.args.at(-1)!, settings)}`)
  }
  return names.get(key)
}

/** The keys for one line of a `map`; undefined: its pattern is not supported. */
function keysOf(written: string, subject: string, hostnames: boolean): Part[] | undefined {
  const hasPath = subject.includes('decoded_path')
  const [, flag, pattern] = /^~(\*?)([^]*)$/.exec(written) ?? []
  if (pattern !== undefined) {
    const plain = (hasPath ? pathPattern(pattern) : portable(pattern)) || '^'
    const regex = flag === '*' ? ignoringCase(plain) : plain
    return patternFault(regex) === undefined ? [{ regex }] : undefined
  }
  const key = written.replace(/^\\/, '')
  if (hostnames && key.startsWith('*.')) return [{ suffix: key.slice(1) }]
  if (hostnames && key.startsWith('.')) return [{ exact: key.slice(1) }, { suffix: key }]
  if (hostnames && key.endsWith('.*')) return [{ prefix: key.slice(0, -1) }]
  return [{ exact: subject === decodedPath ? encodedPath(key) : key }]
}

function settingsOf(table: Directive, context: Variables, templateOf: TemplateOf): Part | undefined {
  const { block = [] } = table
  const isGeo = table.name === 'geo'
  const key = templateOf(sourceOf(table), context)
  if (key === undefined) return undefined
  const hostnames = block.some(({ name, args }) => name === 'hostnames' && args.length === 0)
  const entries = new Map<string, Part>()
  let fallback: string | undefined
  for (const { name, args } of block) {
    if (args.length === 0 && /^(hostnames|volatile)$/.test(name)) continue
    if (args.length !== 1 || name === 'include') return undefined
    const value = templateOf(args[0]!, name.startsWith('~') ? withOwnGroups(context, name) : context)
    if (value === undefined) return undefined
    if (name === 'default') {
      fallback = value
      continue
    }
    const network = isGeo ? networkOf(name) : undefined
    const keys = isGeo ? network && [{ network }] : keysOf(name, key, hostnames)
    if (!keys) return undefined
    for (const one of keys) {
      if (isGeo || !entries.has(JSON.stringify(one))) entries.set(JSON.stringify(one), { ...one, value })
    }
  }
  const list = [...entries.values()]
  // nginx tries no pattern on an empty value.
  if (!entries.has('{"exact":""}') && list.some(({ regex }) => typeof regex === 'string' && matches(regex, ''))) {
    list.unshift({ exact: '', value: fallback ?? '' })
  }
  const variables = block.some(({ args }) => args[0]?.includes('$')) || undefined
  return given({ key, default: fallback, ignoreCase: !isGeo || undefined, variables, entries: list })
}
