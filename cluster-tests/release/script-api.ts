/** The surface of the script API, read from the type declarations that authors of scripts compile against. Pure. */
import type { Entry } from './facts.ts'

/** Expects one declaration or member on each line, and throws at any other line, so that none goes unguarded. */
export function scriptApiEntries(declarations: string): Entry[] {
  const globals: string[] = []
  const entries: Entry[] = [['script globals', globals]]
  let facts = globals
  // The hooks appear in a comment, because the script declares them.
  const code = declarations.replaceAll(/^\/\/ +export /gm, 'declare ').replaceAll(/\/\*[^]*?\*\/|^\/\/.*/gm, '')
  for (const line of code.split('\n').map((text) => text.trim())) {
    const [, kind, name, base] = /^(?:declare )?(interface|class) (\w+)(?: (extends .+))? \{$/.exec(line) ?? []
    if (name !== undefined) {
      facts = [`:${kind}`, ...(base === undefined ? [] : [`:${base}`])]
      entries.push([`script ${name}`, facts])
    } else if (line === '}') facts = globals
    else if (line !== '') facts.push(...memberFacts(line.replace(/^declare (const|function) /, '')))
  }
  return entries
}

function memberFacts(line: string): string[] {
  const [, readonly, property, type] = /^(readonly )?(\w+)\??: (.+)$/.exec(line) ?? []
  if (property !== undefined)
    return [...typeFacts(property, type!), ...(readonly === undefined ? [`${property}:writable`] : [])]
  const [, method, parameters, result = 'instance'] = /^(?:\[Symbol\.)?(\w+)\]?\((.*)\)(?:: (.+))?$/.exec(line) ?? []
  if (method === undefined) throw new Error(`Cannot read this script declaration: ${line}`)
  const argumentFacts = splitOutsideBrackets(parameters!, ',').flatMap((parameter, index) => {
    const path = `${method}.argument(${index + 1})`
    const facts = typeFacts(path, parameter.slice(parameter.indexOf(':') + 1))
    return /^\w+:/.test(parameter) ? [...facts, `${path}!`] : facts
  })
  return [`${method}:function`, `${method}.result:${result}`, ...argumentFacts]
}

/** One fact for each variant of a union, so that it may gain variants. */
function typeFacts(path: string, type: string): string[] {
  return splitOutsideBrackets(type, '|').map((variant) => `${path}:${variant}`)
}

function splitOutsideBrackets(text: string, separator: string): string[] {
  const parts = ['']
  let depth = 0
  for (const [token] of text.matchAll(/=>|./g)) {
    if ('([{<'.includes(token)) depth++
    else if (')]}>'.includes(token)) depth--
    if (token === separator && depth === 0) parts.push('')
    else parts[parts.length - 1] += token
  }
  return parts.map((part) => part.trim()).filter((part) => part !== '')
}
