/** What access control adds to the console. */
import type { ConsoleFeature } from '../../../../webui/src/features/feature.ts'

export const access: ConsoleFeature = {
  words: { en: () => import('./en.ts'), ko: () => import('./ko.ts') },
  serverKo: () => [import('../messages/ko.ts')],
  slots: { forms: async () => (await import('./forms.tsx')).forms },
  topics: [
    {
      label: ['Client restrictions', '클라이언트 제한'],
      href: '/listeners/:http#listener-filters/filter-access',
      terms: 'source range satisfy exempt 예외',
    },
  ],
}
