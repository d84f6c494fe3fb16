/** Importing this module loads the texts of ordered rules, namespace `rules`. */
import { addWords } from './words.ts'

await addWords('rules', {
  en: async () => (await import('./catalogs/rules-en.ts')).rulesEn,
  ko: async () => (await import('./catalogs/rules-ko.ts')).rulesKo,
})
