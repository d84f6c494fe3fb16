/** An `if` that refuses clients by a country variable of `geoip2`, or by a `map` of it, as `geo`. Pure. */
import { importsMessages } from '../../../messages/en/imports.ts'
import { countryCodes } from '../../config/values/countries.ts'
import { patternFault, type Draft, type Part } from '../draft/draft.ts'
import { conditionOf } from './conditions.ts'
import type { Context } from './context.ts'
import type { Directive } from './lines.ts'
import { matches } from './patterns.ts'

/** The variables that hold the client's country code, each with its value for an unknown address. */
export function countryVariables(block: readonly Directive[], draft: Draft): Map<string, string> {
  const variables = new Map<string, string>()
  for (const database of block.filter(({ name }) => name === 'geoip2')) {
    for (const line of database.block ?? []) {
      const fallback = line.args.find((arg) => arg.startsWith('default='))
      const path = line.args.filter((arg) => arg !== fallback && arg !== 'source=$remote_addr').join(' ')
      if (path === 'country iso_code') variables.set(line.name.slice(1).toLowerCase(), fallback?.slice(8) ?? '')
      else draft.note('skipped', line, importsMessages.unsupported({ what: line.name }))
    }
    draft.note('differs', database, importsMessages.uploadCountries())
  }
  return variables
}

function lookUp({ args, block = [] }: Directive, code: string): string {
  const patternOf = ({ name }: Directive): string => name.replace(/^~\*/, '~(?i)').slice(1)
  const patterns = block.filter(({ name }) => name.startsWith('~'))
  const isWhole = /^\$\{?\w+\}?$/.test(args[0] ?? '') && block.every(({ name }) => name !== 'include')
  if (!isWhole || patterns.some((one) => patternFault(patternOf(one)))) return '${unknown}'
  const line =
    block.find(({ name }) => name.toUpperCase() === code.toUpperCase()) ??
    patterns.find((one) => code !== '' && matches(patternOf(one), code)) ??
    block.find(({ name }) => name === 'default')
  return line?.args[0] ?? ''
}

/** The `geo` that refuses the same clients as an `if`. undefined: it is no such rule. */
export function geoOf(step: Directive, context: Context): Part | undefined {
  const { countries, tables, draft } = context
  const [only, ...others] = step.block ?? []
  if (only?.name !== 'return' || others.length > 0 || !/^4\d\d$/.test(only.args[0] ?? '')) return undefined
  const nameIn = (text = ''): string => /\$\{?(\w+)/.exec(text)?.[1]?.toLowerCase() ?? ''
  const subject = nameIn(step.args.join(' '))
  const table = tables.get(subject)
  const variable = table === undefined ? subject : nameIn(table.args[0])
  if (!countries.has(variable)) return undefined
  context.budget.left -= countryCodes.size * (1 + (table?.block?.length ?? 0) / 32)
  if (context.budget.left < 0) return undefined
  const refuses = (code: string): boolean | undefined => {
    const value = table === undefined ? code : lookUp(table, code)
    const condition = conditionOf(step, { ...context, variables: new Map(context.variables).set(subject, value) })
    return 'code' in condition || value.includes('$') ? undefined : condition.match !== 'never'
  }
  const refusesUnknown = refuses(countries.get(variable)!)
  const verdicts = Map.groupBy(countryCodes, refuses)
  const listed = verdicts.get(!refusesUnknown)
  if (refusesUnknown === undefined || verdicts.has(undefined) || listed === undefined) return undefined
  draft.usesCountries = true
  if (only.args.join() !== '403') draft.note('differs', only, importsMessages.geoResponds403())
  return { [refusesUnknown ? 'allowCountries' : 'denyCountries']: listed }
}
