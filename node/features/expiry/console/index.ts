/** What the register of deadlines and outside services adds to the console. */
import { IconCalendarTime } from '@tabler/icons-react'
import type { ConsoleFeature } from '../../../../webui/src/features/feature.ts'

export const expiry: ConsoleFeature = {
  words: { en: () => import('./en.ts'), ko: () => import('./ko.ts') },
  labels: { 'nav.expiry': ['Expiry', '만료'] },
  pages: [
    {
      word: 'expiry',
      href: '/expiry',
      icon: IconCalendarTime,
      after: '/alarms',
      help: 'monitoring/expiry',
      terms: 'deadlines dependencies outside services 기한 외부 서비스',
      load: async () => (await import('./ExpiryPage.tsx')).ExpiryPage,
    },
  ],
  places: { secretDates: '/expiry' },
}
