/** Importing this module loads the texts of the load forecast, namespace `forecast`. */
import { addWords } from './words.ts'

await addWords('forecast', {
  en: async () => (await import('./catalogs/balancing/forecast-en.ts')).forecastEn,
  ko: async () => (await import('./catalogs/balancing/forecast-ko.ts')).forecastKo,
})
