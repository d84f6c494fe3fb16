/** Selects the helper functions that a script needs, since scripts cannot import. */
import { f5Library } from './f5.ts'
import { tclLibrary } from './tcl.ts'

const declarations = new Map(
  (f5Library + tclLibrary)
    .trim()
    .split('\n\n')
    .map((text) => [/^(?:function|class|interface) (\w+)/m.exec(text)![1]!, text]),
)

function usedIn(code: string): string[] {
  const withoutText = code.replaceAll(/^\/\*\*.*/gm, '')
  return [...new Set(withoutText.match(/\w+/g))].filter((name) => declarations.has(name))
}

const dependencies = new Map([...declarations].map(([name, text]) => [name, usedIn(text)]))

/** The declarations that `code` uses, directly or not. */
export function helpersFor(code: string): string[] {
  const names = new Set(usedIn(code))
  for (const name of names) for (const other of dependencies.get(name)!) names.add(other)
  return [...names].map((name) => declarations.get(name)!)
}
