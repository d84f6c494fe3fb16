/** Preloaded by `mutants.ts`: applies the edits in HAECHI_MUTANT to modules as they are loaded. */
import { registerHooks } from 'node:module'
import type { Edit } from './mutants.ts'

const edits = JSON.parse(process.env['HAECHI_MUTANT'] ?? '[]') as readonly Edit[]
const root = new URL('../..', import.meta.url).href

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context)
    const own = edits.filter(({ file }) => url.split('?')[0] === root + file)
    if (own.length === 0) return loaded
    const text = Buffer.from(loaded.source as string).toString()
    return { ...loaded, source: own.reduce((source, { find, replace }) => source.replace(find, () => replace), text) }
  },
})
