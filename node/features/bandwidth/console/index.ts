/** What the bandwidth limit adds to the console. */
import type { ConsoleFeature } from '../../../../webui/src/features/feature.ts'

export const bandwidth: ConsoleFeature = {
  words: { en: () => import('./en.ts'), ko: () => import('./ko.ts') },
  slots: { forms: async () => ({ filters: { responseRate: { order: 96, main: ['bytesPerSecond', 'afterBytes'] } } }) },
  topics: [
    {
      label: ['Bandwidth limit', '대역폭 제한'],
      href: '/listeners/:http#listener-filters/filter-responseRate',
      terms: 'limit_rate',
    },
  ],
}
