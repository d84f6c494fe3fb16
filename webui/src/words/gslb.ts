/** Importing this module loads the texts of global load balancing, namespace `gslb`. */
import { addWords } from './words.ts'

await addWords('gslb', {
  en: async () => (await import('./catalogs/gslb/en.ts')).gslbEn,
  ko: async () => (await import('./catalogs/gslb/ko.ts')).gslbKo,
})
