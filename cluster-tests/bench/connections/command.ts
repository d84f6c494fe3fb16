/** The options and the report that `capacity`, `storm` and `surge` share. A wrong option exits with status 2. */
import { writeFileSync } from 'node:fs'
import { cpus, loadavg, release } from 'node:os'
import { fail } from '../traffic/options.ts'

export function positive<Name extends string>(values: Record<NoInfer<Name>, string>, name: Name): number {
  return Number(values[name]) > 0 ? Number(values[name]) : fail(`--${name} takes a positive number`)
}

/** The items that a comma-separated list names by their first word; all of them without a list. */
export function select<T extends { readonly name: string }>(option: string, list: string | undefined, items: T[]): T[] {
  const keys = items.map(({ name }) => name.split(' ')[0]!)
  const names = list?.split(',') ?? keys
  if (!names.every((name) => keys.includes(name))) fail(`--${option}: choose from ${keys.join(', ')}`)
  return items.filter((_, index) => names.includes(keys[index]!))
}

/** Writes the file of `--json`, if there is one. */
export function writeReport(name: string, options: { readonly json?: string }, results: object): void {
  if (options.json === undefined) return
  const machine = { cpu: cpus()[0]!.model, cores: cpus().length, kernel: release(), load: loadavg() }
  const run = { kind: `haechi-bench-${name}`, at: new Date().toISOString(), options, machine, node: process.version }
  writeFileSync(options.json, `${JSON.stringify({ ...run, results }, null, 2)}\n`)
}
