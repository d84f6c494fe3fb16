/** What list sources add to the console. */
import type { ConsoleFeature } from '../../../../webui/src/features/feature.ts'

export const lists: ConsoleFeature = {
  words: { en: () => import('./en.ts'), ko: () => import('./ko.ts') },
  serverKo: () => [import('../messages/ko.ts')],
  slots: { filterResources: async () => (await import('./SourcesPanel.tsx')).SourcesPanel },
  places: { listSources: '/listeners' },
  topics: [{ label: ['Lists from a URL', 'URL에서 갱신하는 목록'], href: '/listeners#list-sources', terms: 'crl cdn' }],
}
