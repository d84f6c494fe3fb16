/** Preloaded by `mutants.ts`: applies the edits in HAECHI_MUTANT to modules as they are loaded. */
import { registerHooks } from 'node:module'
import { edits, mutated } from './mutated.ts'

const root = new URL('../..', import.meta.url).href

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context)
    const edit = edits.find(({ file }) => url.split('?')[0] === root + file)
    if (edit === undefined) return loaded
    return { ...loaded, source: mutated(edit.file, Buffer.from(loaded.source as string).toString()) }
  },
})
