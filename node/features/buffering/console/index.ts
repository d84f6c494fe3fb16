/** What request buffering adds to the console. */
import type { ConsoleFeature } from '../../../../webui/src/features/feature.ts'

export const buffering: ConsoleFeature = {
  words: { en: () => import('./en.ts'), ko: () => import('./ko.ts') },
  serverKo: () => [import('../messages/ko.ts')],
  slots: {
    forms: async () => ({
      filters: { requestBuffering: { order: 95, main: ['bodies', 'maxBytes', 'oversizedBody'] } },
      shared: ['requestBuffers'],
    }),
  },
  places: { requestBuffers: '/listeners' },
  topics: [
    {
      label: ['Request buffering', '요청 버퍼링'],
      href: '/listeners/:http#listener-filters/filter-requestBuffering',
      terms: 'chunked',
    },
  ],
}
