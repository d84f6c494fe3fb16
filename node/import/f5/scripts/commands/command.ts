/** What the tables of commands share. */
import { asString, simple, unsupported, type Code } from '../values/code.ts'
import type { Scope } from '../values/scope.ts'

/** Translates a command, whose arguments are translated already. @throws Unsupported */
export type Translator = (args: readonly Code[], scope: Scope) => Code
/** By name, or by name and subcommand. */
export type Commands = Readonly<Record<string, Translator>>

/** Limits the number of arguments, so that none is ignored. */
export function taking(minimum: number, maximum: number, translate: Translator): Translator {
  return (args, scope) => (args.length < minimum || args.length > maximum ? unsupported() : translate(args, scope))
}

/** A call of a library function that takes strings. */
export function helper(type: Code['type'], name: string, minimum: number, maximum = minimum): Translator {
  return taking(minimum, maximum, (args) => simple(type, `${name}(${args.map(asString).join(', ')})`))
}

/** Separates the leading options. The last `required` arguments are never options. */
export function splitOptions(
  args: readonly Code[],
  known: readonly string[],
  required: number,
): [Set<string>, ...Code[]] {
  const options = new Set<string>()
  const rest = [...args]
  while (rest.length > required && rest[0]!.constant?.startsWith('-') === true) {
    const option = rest.shift()!.constant!
    if (option === '--') break
    options.add(known.includes(option) ? option : unsupported())
  }
  return [options, ...rest]
}

export function pairsOf<T>(list: readonly T[]): [T, T][] {
  return list.flatMap((first, i): [T, T][] => (i % 2 === 0 ? [[first, list[i + 1] ?? unsupported()]] : []))
}

export const clientSide: readonly string[] = ['CLIENT_ACCEPTED', 'HTTP_REQUEST']
export const bothSides: readonly string[] = [...clientSide, 'HTTP_RESPONSE']

/** A command without arguments that exists only in some events. */
export function during(events: readonly string[], translate: (scope: Scope) => Code): Translator {
  return taking(0, 0, (_, scope) => {
    scope.requireEvent(...events)
    return translate(scope)
  })
}
