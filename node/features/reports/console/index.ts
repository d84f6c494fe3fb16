/** What the monthly report adds to the console. */
import { IconReportAnalytics } from '@tabler/icons-react'
import type { ConsoleFeature } from '../../../../webui/src/features/feature.ts'

export const reports: ConsoleFeature = {
  words: { en: () => import('./en.ts'), ko: () => import('./ko.ts') },
  labels: { 'nav.report': ['Monthly report', '월간 보고서'] },
  serverKo: () => [import('../messages/ko.ts')],
  pages: [
    {
      word: 'report',
      href: '/report',
      icon: IconReportAnalytics,
      after: '/alarms',
      help: 'monitoring/report',
      terms: 'availability uptime sla month yesterday daily csv print 가용성 지난달 어제 일별 인쇄 리포트',
      load: async () => (await import('./ReportPage.tsx')).ReportPage,
    },
  ],
}
