/** Importing this module loads the texts of the concurrency limit, namespace `concurrency`. */
import { addWords } from './words.ts'

await addWords('concurrency', {
  en: async () => (await import('./catalogs/balancing/concurrency-en.ts')).concurrencyEn,
  ko: async () => (await import('./catalogs/balancing/concurrency-ko.ts')).concurrencyKo,
})
