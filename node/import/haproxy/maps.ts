/** Map files, and the converters that extract or replace text, as maps. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import type { Message } from '../../../messages/message.ts'
import { escapeDollars } from '../draft/templates.ts'
import { given, groupsOf, patternFault, type Draft, type Part } from '../draft/draft.ts'
import { ignoringCase, networkOf } from '../draft/route-match.ts'
import { isFailure, readList, unsupported, type Scope } from './model.ts'
import { patternsOf } from './patterns.ts'
import { normalized, type Call, type Sample } from './sample.ts'

/** The schema's limit for the entries of all maps together. */
const maxEntries = 150_000
const maxPatterns = 1000

/** `\1` in a template as `$1`, and `\/` as `/`. @param shift the number of groups that precede those of the pattern */
export function withGroups(template: string, shift = 0): string {
  return template.replace(/\\([^x])/g, (_, next: string) => (/\d/.test(next) ? `$${Number(next) + shift}` : next))
}

function entryOf(how: string, key: string, value: string, isLowered: boolean): Part | undefined {
  const field = { str: 'exact', beg: 'prefix', end: 'suffix' }[how]
  if (field !== undefined) return { [field]: key, value }
  if (how === 'ip') return networkOf(key) === undefined ? undefined : { network: networkOf(key), value }
  // A text is read as a number up to its first other character.
  if (how === 'int')
    return /^[1-9]\d*$/.test(key) ? { regex: `^\\+?0*${key}(?:\\D|$)`, value: escapeDollars(value) } : undefined
  const pattern = how.startsWith('reg') ? key : patternsOf({ how, values: [key], ignoresCase: false })![0]!
  const regex = isLowered ? ignoringCase(pattern) : pattern
  const hasCapitals = /[A-Z]/.test(pattern.replace(/\\.|a-zA-Z|A-Za-z/g, ''))
  if (patternFault(regex) !== undefined || (isLowered && hasCapitals)) return undefined
  return { regex, value: how === 'regm' ? withGroups(escapeDollars(value)) : escapeDollars(value) }
}

function readMap(input: Sample, { name, args: [path = '', otherwise] }: Call, scope: Scope): Sample | Message {
  const form = /^map(?:_(str|beg|end|sub|dir|dom|regm?|ip|int)(?:_(int|ip|key))?)?$/.exec(name)
  if (form === null) return unsupported(name)
  if (scope.marks.changesAtRunTime(path)) return haproxyMessages.listChanges({ path })
  const lines = readList(scope.files, path)
  if (isFailure(lines)) return lines
  const [, how = 'str', output] = form
  const isLowered = input.isLowered === true
  const hasPatterns = !/^(str|beg|end|ip)$/.test(how)
  scope.budget.steps -= lines.length * (hasPatterns ? 50 : 1)
  if (scope.budget.steps < 0 || lines.length >= (hasPatterns ? maxPatterns : maxEntries))
    return haproxyMessages.tooManyRules()
  const entries = new Map<unknown, Part>()
  const values = new Set(otherwise === undefined ? [] : [otherwise])
  // HAProxy looks nothing up without a key, so the default does not apply either.
  if (input.isOptional === true && (otherwise !== undefined || how.startsWith('reg'))) {
    entries.set('^$', { regex: '^$', value: '' })
  }
  const keys = lines.map((line) => line.split(/\s/, 1)[0]!)
  const { template } = normalized(input, keys)
  // A host is in lower case, however the file spells it.
  const foldsKeys = template === '${host}' && !how.startsWith('reg')
  for (const [index, line] of lines.entries()) {
    const key = keys[index]!
    const value = output === 'key' ? key : line.slice(key.length).trim()
    if (isLowered && !/^(reg|ip)/.test(how) && /[A-Z]/.test(key)) continue
    const entry = entryOf(how, foldsKeys ? key.toLowerCase() : key, value, isLowered)
    // An empty value would be indistinguishable from a missing one.
    if (entry === undefined || ![key, value].every((text) => /^\P{Cc}{1,1024}$/u.test(text)))
      return unsupported(`${path}: ${key.slice(0, 100)}`)
    const [id] = Object.values(entry)
    if (!entries.has(id)) entries.set(id, entry)
    values.add(value)
  }
  const settings = given({
    key: template,
    default: otherwise,
    ignoreCase: isLowered || undefined,
    // HAProxy finds the longest prefix and network, but the first suffix.
    order: how === 'end' ? 'listed' : undefined,
    entries: [...entries.values()],
  })
  return {
    template: `\${map.${scope.draft.map(path.replace(/^.*\/|\.\w+$/g, ''), settings)}}`,
    isOptional: input.isOptional === true || otherwise === undefined,
    ...(how === 'regm' ? { isLowered } : { values: [...values] }),
  }
}

const readMaps = new WeakMap<Draft, Map<string, Sample | Message>>()

/** A `map…` converter. A large file is converted once, however many rules and binds use it. */
export function lookUp(input: Sample, call: Call, scope: Scope): Sample | Message {
  const known = readMaps.get(scope.draft) ?? readMaps.set(scope.draft, new Map()).get(scope.draft)!
  const key = JSON.stringify([input.template, input.compared, input.isOptional, input.isLowered, call])
  return known.get(key) ?? known.set(key, readMap(input, call, scope)).get(key)!
}

/** The first group of a pattern in a sample. */
export function extract(input: Sample, name: string, regex: string, { draft }: Scope): Sample | Message {
  const map = draft.map(name, { key: input.template, entries: [{ regex, value: '$1' }] })
  return patternFault(regex) ?? { template: `\${map.${map}}`, isOptional: true, isLowered: input.isLowered }
}

/** `field` and `word` with a positive index. */
export function extractField(input: Sample, { name, args }: Call, scope: Scope): Sample | Message {
  const [index = '', delimiters = ''] = args
  if (args.length !== 2 || !/^[1-9]\d?$/.test(index) || !/^[^A-Za-z]+$/.test(delimiters)) return unsupported(name)
  const set = delimiters.replace(/[\\\]^[-]/g, '\\$&')
  const before = (one: string): string => one.repeat(Number(index) - 1)
  const regex =
    name === 'field'
      ? `^${before(`[^${set}]*[${set}]`)}([^${set}]*)`
      : `^[${set}]*${before(`[^${set}]+[${set}]+`)}([^${set}]+)`
  return extract(input, `${name}-${index}`, regex, scope)
}

/** `regsub`, if it replaces at most once. */
export function substitute(input: Sample, { name, args }: Call, { draft }: Scope): Sample | Message {
  const [pattern = '', replacement = '', flags = ''] = args
  const regex = `${flags.includes('i') ? '(?i)' : ''}^(.*?)(${pattern})(.*)$`
  const fault = patternFault(regex)
  if (fault !== undefined) return fault
  const last = groupsOf(regex)
  const repeats = flags.includes('g') && (!pattern.startsWith('^') || pattern.includes('|'))
  if (repeats || last > 9 || input.isLowered === true) return unsupported(name)
  const entries = [
    { regex, value: `$1${withGroups(escapeDollars(replacement), 2)}$${last}` },
    { regex: '^(.*)$', value: '$1' },
  ]
  return { template: `\${map.${draft.map(name, { key: input.template, entries })}}`, isOptional: input.isOptional }
}

/** Removes the maps of rules that did not become part of a route. A map refers only to earlier ones. */
export function removeUnusedMaps({ maps, listeners }: Draft): void {
  if (maps.length === 0) return
  const namesIn = (part: unknown): string[] => JSON.stringify(part).match(/(?<=\$\{map\.|"poolMap":")[\w-]+/g) ?? []
  const used = new Set<unknown>(namesIn(listeners))
  for (let i = maps.length - 1; i >= 0; i--) {
    if (used.has(maps[i]!['name'])) for (const name of namesIn(maps[i]!['key'])) used.add(name)
    else maps.splice(i, 1)
  }
}
