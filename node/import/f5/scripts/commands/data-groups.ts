/** `class` and its predecessor `matchclass`. A lookup uses a map where one can express it, and otherwise a table in the script. */
import { irulesMessages } from '../../../../../messages/en/irules.ts'
import {
  asInteger,
  asString,
  compound,
  constant,
  constantOf,
  quote,
  simple,
  unsupported,
  type Code,
} from '../values/code.ts'
import { stringMethods } from '../values/expressions.ts'
import type { DataGroup, Scope } from '../values/scope.ts'
import { fixedValue } from '../values/variables.ts'
import { splitOptions, taking, type Commands, type Translator } from './command.ts'

function groupOf(name: string, scope: Scope): DataGroup {
  const group = scope.site.dataGroup(name)
  if (group === undefined) scope.lock(irulesMessages.missing({ name }))
  else if (group.records.some(({ key }) => /[^\t -~]/.test(key))) scope.lock(irulesMessages.notAscii())
  return group ?? { type: 'string', records: [] }
}

/** @returns the identifier of the group's table */
function tableOf(name: string, scope: Scope): string {
  const { groups } = scope
  if (!groups.has(name)) {
    const identifier = `group${groups.size + 1}_${name.split('/').at(-1)!.replaceAll(/\W/g, '_')}`
    const rows = groupOf(name, scope).records.map(({ key, value }) => `  [${quote(key)}, ${quote(value)}],\n`)
    groups.set(name, { identifier, text: `const ${identifier}: string[][] = [\n${rows.join('')}]` })
  }
  return groups.get(name)!.identifier
}

function lookup(args: readonly Code[], scope: Scope, isSearch: boolean): Code {
  const [[option, secondOption], ...rest] = splitOptions(args, ['-value', '-name', '-element'], 3)
  if (rest.length !== 3 || secondOption !== undefined) unsupported()
  const [item, operator, groupName] = isSearch ? rest.toReversed() : rest
  const name = fixedValue(groupName, scope)
  const group = groupOf(name, scope)
  const isExact = ['equals', 'eq'].includes(constantOf(operator))
  const method = isExact ? 'equals' : (stringMethods.get(constantOf(operator)) ?? unsupported())
  if (!isExact && group.type !== 'string') unsupported()
  const key = group.type === 'integer' ? `String(${asInteger(item)})` : asString(item)
  const origin = { values: group.records.map((record) => (option === '-name' ? record.key : record.value)) }

  const fitsMap = isExact && scope.event !== 'RULE_INIT' && (option === undefined || option === '-value')
  const map = fitsMap ? group.map?.(group.type === 'ip' ? 'cidr' : 'exact') : undefined
  if (map !== undefined) {
    const value = `haechi.lookup(${quote(map)}, ${group.type === 'ip' && key !== 'request.clientAddress' ? `validAddress(${key})` : key})`
    return option === undefined
      ? compound('boolean', `${value} !== null`)
      : { ...compound('string', `${value} ?? ''`), origin }
  }
  const table = tableOf(name, scope)
  const record =
    group.type === 'ip'
      ? `findNetwork(${key}, ${table})`
      : `${isSearch && !isExact ? 'searchRecord' : 'findRecord'}(${key}, '${method}', ${table})`
  if (option === undefined) return compound('boolean', `${record} !== undefined`)
  if (option === '-element') return compound('list', `${record} ?? []`)
  return { ...compound('string', `${record}?.[${option === '-name' ? 0 : 1}] ?? ''`), origin }
}

const ofTable = (type: Code['type'], member: string): Translator =>
  taking(1, 1, ([name], scope) => simple(type, `${tableOf(fixedValue(name, scope), scope)}.${member}`))

export const dataGroupCommands: Commands = {
  'class match': (args, scope) => lookup(args, scope, false),
  'class search': (args, scope) => lookup(args, scope, true),
  'class lookup'(args, scope) {
    const [, item, name, extra] = splitOptions(args, [], 2)
    if (name === undefined || extra !== undefined) unsupported()
    return lookup([constant('-value'), item!, constant('equals'), name], scope, false)
  },
  'class exists': taking(1, 1, ([name], scope) => {
    // A group that is not in the file may exist on the BIG-IP, so its absence locks.
    groupOf(fixedValue(name, scope), scope)
    return simple('boolean', 'true')
  }),
  'class size': ofTable('integer', 'length'),
  'class names': ofTable('list', 'map(([key]) => key)'),
  'class get': ofTable('list', 'map(formatList)'),
  matchclass: taking(3, 3, (args, scope) => lookup(args, scope, false)),
}
