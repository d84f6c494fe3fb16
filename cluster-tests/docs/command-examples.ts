/** Checks the `haechi` commands of a page against the real command line, without running them. */
import type { Command, Option } from 'commander'
import type { Code } from './manual-pages.ts'

const commandLine: RegExp = /(?:^ *(?:\$ )?|[|(] ?|&& |sudo )haechi ((?:'[^']*'|"[^"]*"|[^\n#|&;<>)'"])+)/gm
const placeholder: RegExp = /^[A-Z_]+$|…|\$/
const shells: readonly (string | undefined)[] = [undefined, '', 'sh', 'console']

function optionsOf(command: Command | null): readonly Option[] {
  return command === null ? [] : [...command.options, ...optionsOf(command.parent)]
}

/** @param isComplete the line is meant to be run, so it needs all required arguments */
function problemOf(program: Command, words: string[], isComplete: boolean): string | undefined {
  let command = program
  let argumentCount = 0
  const given = new Set<Option>()
  for (let word; (word = words.shift()) !== undefined;) {
    if (word === '--help' || word === '…') return undefined
    if (/^--?\w/.test(word)) {
      const [flag, attached] = word.split('=')
      const option = optionsOf(command).find(({ long, short }) => flag === long || flag === short)
      if (option === undefined) return `unknown option ${flag}`
      given.add(option)
      const isValue = (): boolean => /^[^-]/.test(words[0] ?? '')
      const value = attached ?? (option.required || (option.optional && isValue()) ? words.shift() : undefined)
      if (value === undefined && option.required && isComplete) return `${flag} needs a value`
      if (value !== undefined && !placeholder.test(value) && option.argChoices?.includes(value) === false)
        return `${flag} cannot be ${value}`
      while (option.variadic && isValue()) words.shift()
      continue
    }
    const next = command.commands.find((one) => [one.name(), ...one.aliases()].includes(word))
    if (next !== undefined && argumentCount === 0) command = next
    else if (++argumentCount > command.registeredArguments.length && !command.registeredArguments.at(-1)?.variadic)
      return command.commands.length > 0 && placeholder.test(word) ? undefined : `unexpected ${word}`
  }
  if (!isComplete) return undefined
  const argument = command.registeredArguments[argumentCount]
  if (argument?.required === true) return `<${argument.name()}> is missing`
  const option = command.options.find((one) => one.mandatory && one.defaultValue === undefined && !given.has(one))
  return option && `${option.long} is missing`
}

export function commandProblems(program: Command, code: readonly Code[]): string[] {
  return code
    .filter(({ language }) => shells.includes(language))
    .flatMap(({ text, language }) =>
      [...text.replaceAll('\\\n', ' ').matchAll(commandLine)].flatMap(([, line = '']) => {
        const words = line.replaceAll(/[[\]]/g, '').match(/(?:'[^']*'|"[^"]*"|\S)+/g) ?? []
        const problem = problemOf(program, words, language !== undefined)
        return problem === undefined ? [] : [`haechi ${line.trim()}: ${problem}`]
      }),
    )
}
