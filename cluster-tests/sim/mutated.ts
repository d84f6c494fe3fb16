/** The edits of the mutant that `mutants.ts` passes to a process in HAECHI_MUTANT. */
import type { Edit } from './mutants.ts'

export const edits = JSON.parse(process.env['HAECHI_MUTANT'] ?? '[]') as readonly Edit[]

/** The text of a file with its edits. `path` is relative to the project's root. */
export function mutated(path: string, text: string): string {
  return edits
    .filter(({ file }) => file === path)
    .reduce((source, { find, replace }) => source.replace(find, () => replace), text)
}
