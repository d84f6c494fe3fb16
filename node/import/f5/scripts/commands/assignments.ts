/** Commands that take the names of variables. */
import {
  asInteger,
  asString,
  compound,
  concatenate,
  constant,
  constantOf,
  elementsOf,
  simple,
  statement,
  stringOperand,
  unsupported,
  type Code,
} from '../values/code.ts'
import { regularExpression } from '../values/patterns.ts'
import type { Scope } from '../values/scope.ts'
import { fixedValue, readVariable, recordWrite, variableOf, type Variable } from '../values/variables.ts'
import { pairsOf, splitOptions, taking, type Commands } from './command.ts'

const named = (name: Code | undefined, scope: Scope): Variable => variableOf(constantOf(name), scope)

function assign(variable: Variable, value: Code, scope: Scope): Code {
  recordWrite(variable, scope, value.origin)
  return compound('string', `${variable.reference} = ${asString(value)}`)
}

function valueOrEmpty(variable: Variable, scope: Scope): string {
  return `(${variable.key} in ${variable.store} ? ${readVariable(variable, scope).text} : '')`
}

/** The first two arguments of `scanInto` and `matchInto`. */
function targets(names: readonly Code[], scope: Scope): string {
  const variables = names.map((name) => named(name, scope))
  const { store } = variables[0]!
  for (const variable of variables) recordWrite(variable.store === store ? variable : unsupported(), scope)
  return `${store}, [${variables.map(({ key }) => key).join(', ')}]`
}

const conversion = /%%|%\*?\d*(?:[sdc]|\[\^?.[^\]]*\])/gs

export const assignmentCommands: Commands = {
  set: taking(1, 2, ([name, value], scope) =>
    value === undefined ? readVariable(named(name, scope), scope) : assign(named(name, scope), value, scope),
  ),
  incr: taking(1, 2, ([name, amount = constant('1')], scope) => {
    const variable = named(name, scope)
    return assign(
      variable,
      compound('integer', `${asInteger(readVariable(variable, scope))} + ${asInteger(amount)}`),
      scope,
    )
  }),
  append([name, ...values], scope) {
    const variable = named(name, scope)
    return assign(
      variable,
      compound('string', `${valueOrEmpty(variable, scope)} + ${stringOperand(concatenate(values))}`),
      scope,
    )
  },
  lappend([name, ...values], scope) {
    const variable = named(name, scope)
    return assign(
      variable,
      simple('list', `[...parseList${valueOrEmpty(variable, scope)}, ${values.map(asString).join(', ')}]`),
      scope,
    )
  },
  unset(args, scope) {
    const [, ...names] = splitOptions(args, ['-nocomplain'], 1)
    const variables = names.map((name) => named(name, scope))
    for (const variable of variables) recordWrite(variable, scope, { values: [] })
    return statement(variables.map(({ reference }) => `delete ${reference}`).join('\n'))
  },
  'info exists': taking(1, 1, ([name], scope) => {
    const variable = named(name, scope)
    readVariable(variable, scope, true)
    return compound('boolean', `${variable.key} in ${variable.store}`)
  }),
  'array set': taking(2, 2, ([name, list], scope) => {
    const assignments = pairsOf(elementsOf(constantOf(list)).map(constant)).map(
      ([key, value]) => assign(variableOf(constantOf(name), scope, key), value, scope).text,
    )
    return statement(assignments.join('\n'))
  }),
  scan([text, format, ...names], scope) {
    const count = (fixedValue(format, scope).match(conversion) ?? []).filter((found) => !/^%[%*]/.test(found)).length
    if (fixedValue(format, scope).replaceAll(conversion, '').includes('%')) unsupported()
    const input = `${asString(text)}, ${asString(format)}`
    if (names.length === 0) return simple('list', `scanList(${count}, ${input})`)
    return names.length === count ? simple('integer', `scanInto(${targets(names, scope)}, ${input})`) : unsupported()
  },
  'binary scan': taking(3, 3, ([bytes, format, name], scope) => {
    if (constantOf(format) !== 'H*') unsupported()
    return statement(assign(named(name, scope), simple('string', `hexDigits(${asString(bytes)})`), scope).text)
  }),
  regexp(args, scope) {
    const [options, source, text, ...names] = splitOptions(args, ['-nocase'], 2)
    const pattern = regularExpression(source, options.size > 0 ? 'i' : '', names.length > 0)
    if (names.length === 0) return simple('boolean', `${pattern}.test(${asString(text)})`)
    return simple('boolean', `matchInto(${targets(names, scope)}, ${pattern}, ${asString(text)})`)
  },
  regsub(args, scope) {
    const [options, source, text, replacement, name, extra] = splitOptions(args, ['-nocase', '-all'], 3)
    const pattern = regularExpression(
      source,
      (options.has('-all') ? 'g' : '') + (options.has('-nocase') ? 'i' : ''),
      true,
    )
    const result = simple('string', `substituteMatches(${pattern}, ${asString(text)}, ${asString(replacement)})`)
    if (extra !== undefined) unsupported()
    return name === undefined ? result : statement(assign(named(name, scope), result, scope).text)
  },
}
