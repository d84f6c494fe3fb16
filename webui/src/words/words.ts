/** Selects the language and loads its catalogs. The choice is stored in the browser. */
import i18next, { type PostProcessorModule, type Resource } from 'i18next'
import { initReactI18next } from 'react-i18next'
import type { alarmsEn } from './catalogs/alarms-en.ts'
import type { concurrencyEn } from './catalogs/concurrency-en.ts'
import type { discoveryEn } from './catalogs/discovery-en.ts'
import type { edgeEn } from './catalogs/edge-en.ts'
import type { Widen, Words } from './catalogs/en.ts'
import type { filterFormsEn } from './catalogs/filter-forms-en.ts'
import type { forwardingEn } from './catalogs/forwarding-en.ts'
import type { rulesEn } from './catalogs/rules-en.ts'
import type { http2En } from './catalogs/http2-en.ts'
import type { nodesEn } from './catalogs/nodes-en.ts'
import type { pagesEn } from './catalogs/pages-en.ts'
import type { quorumEn } from './catalogs/quorum-en.ts'
import type { networkEn } from './catalogs/network-en.ts'
import type { requestsEn } from './catalogs/requests-en.ts'
import type { setupEn } from './catalogs/setup-en.ts'
import type { f5En } from './catalogs/f5-en.ts'
import type { grantsEn } from './catalogs/grants-en.ts'
import type { watchEn } from './catalogs/watch-en.ts'
import { chooseParticles } from './particles.ts'

export const languages = { en: 'English', ko: '한국어' } as const
export type Language = keyof typeof languages

const storageKey = 'haechi.language'

declare global {
  /** Each feature's `console/en.ts` adds its namespace. */
  interface FeatureWords {}
}

declare module 'i18next' {
  interface CustomTypeOptions {
    defaultNS: 'console'
    resources: FeatureWords & {
      alarms: typeof alarmsEn
      concurrency: typeof concurrencyEn
      console: Words & Widen<typeof pagesEn>
      discovery: typeof discoveryEn
      filterForms: typeof filterFormsEn
      edge: typeof edgeEn
      setup: Widen<typeof setupEn>
      nodes: typeof nodesEn
      requests: typeof requestsEn
      quorum: Widen<typeof quorumEn>
      network: typeof networkEn
      forwarding: typeof forwardingEn
      rules: typeof rulesEn
      http2: typeof http2En
      f5: typeof f5En
      grants: typeof grantsEn
      watch: typeof watchEn
    }
  }
}

/** English and Korean texts by their whole key, such as `nav.cache`. */
export type Labels = Readonly<Record<string, readonly [en: string, ko: string]>>

const labels = { en: {} as Record<string, string>, ko: {} as Record<string, string> }

/** Adds texts to the core's catalog. Call it before `startWords`. */
export function addLabels(added: Labels): void {
  for (const [key, texts] of Object.entries(added)) [labels.en[key], labels.ko[key]] = texts
}

const load = {
  en: async () => ({ ...(await import('./catalogs/en.ts')).en, ...labels.en }),
  ko: async () => ({ ...(await import('./catalogs/ko.ts')).ko, ...labels.ko }),
} as const

const particles: PostProcessorModule = {
  type: 'postProcessor',
  name: 'particles',
  process: (text) => chooseParticles(text),
}

function isLanguage(text: string | null | undefined): text is Language {
  return text === 'en' || text === 'ko'
}

function wanted(): Language {
  try {
    const kept = localStorage.getItem(storageKey)
    if (isLanguage(kept)) return kept
  } catch {
    // Storage may be forbidden; then the browser's languages decide.
  }
  for (const tag of navigator.languages) {
    const language = tag.slice(0, 2).toLowerCase()
    if (isLanguage(language)) return language
  }
  return 'en'
}

export async function startWords(): Promise<void> {
  const language = wanted()
  const resources: Resource = { [language]: { console: await load[language]() } }
  await i18next
    .use(initReactI18next)
    .use(particles)
    .init({
      postProcess: ['particles'],
      lng: language,
      fallbackLng: false,
      defaultNS: 'console',
      fallbackNS: 'pages',
      resources,
      interpolation: { escapeValue: false },
      returnNull: false,
    })
  document.documentElement.lang = language
}

/** Loaders of the on-demand catalogs, by namespace. */
const ofPages = new Map<string, { readonly [language in Language]: () => Promise<object> }>()

/** Loads a catalog in the current language, and registers it for later language changes. */
export async function addWords(
  namespace: string,
  loaders: { readonly [language in Language]: () => Promise<object> },
): Promise<void> {
  ofPages.set(namespace, loaders)
  const language = i18next.language as Language
  i18next.addResourceBundle(language, namespace, await loaders[language]())
}

/** Loads the rest of the default namespace. Its keys are used without a prefix. */
export function loadPageWords(): Promise<void> {
  return addWords('pages', {
    en: async () => (await import('./catalogs/pages-en.ts')).pagesEn,
    ko: async () => (await import('./catalogs/pages-ko.ts')).pagesKo,
  })
}

export async function changeLanguage(language: Language): Promise<void> {
  if (!i18next.hasResourceBundle(language, 'console')) {
    i18next.addResourceBundle(language, 'console', await load[language]())
  }
  for (const [namespace, loaders] of ofPages) {
    if (!i18next.hasResourceBundle(language, namespace))
      i18next.addResourceBundle(language, namespace, await loaders[language]())
  }
  await i18next.changeLanguage(language)
  document.documentElement.lang = language
  try {
    localStorage.setItem(storageKey, language)
  } catch {
    // Without storage, the choice lasts until the page is closed.
  }
}
