/** Importing this module loads the texts of dynamic quorum and tracked addresses, namespace `quorum`. */
import { addWords } from './words.ts'

await addWords('quorum', {
  en: async () => (await import('./catalogs/quorum-en.ts')).quorumEn,
  ko: async () => (await import('./catalogs/quorum-ko.ts')).quorumKo,
})
