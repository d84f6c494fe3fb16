/** What the explanation of refused requests adds to the console. */
import { IconZoomQuestion } from '@tabler/icons-react'
import type { ConsoleFeature } from '../../../../webui/src/features/feature.ts'
import { findReference } from './reference.ts'

export const explain: ConsoleFeature = {
  words: { en: () => import('./en.ts'), ko: () => import('./ko.ts') },
  labels: { 'nav.explain': ['Explain a request', '요청 진단'] },
  serverKo: () => [import('../messages/ko.ts')],
  pages: [
    {
      word: 'explain',
      href: '/explain',
      icon: IconZoomQuestion,
      after: '/requests',
      terms: 'explain why reference support id refused blocked errors 401 403 429 502 503 504 참조 거부 오류 원인 진단',
      help: 'monitoring/explain',
      load: async () => (await import('./Refusals.tsx')).Refusals,
      detail: { load: async () => (await import('./Explanation.tsx')).ExplanationPage },
    },
  ],
  places: { failedRequests: '/explain' },
  recognize(query) {
    const id = findReference(query)
    return id === undefined
      ? undefined
      : { label: id, kind: 'nav.explain', href: `/explain/${id}`, icon: IconZoomQuestion }
  },
}
