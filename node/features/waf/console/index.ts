/** What the WAF adds to the console. */
import type { ConsoleFeature } from '../../../../webui/src/features/feature.ts'

export const waf: ConsoleFeature = {
  words: { en: () => import('./en.ts'), ko: () => import('./ko.ts') },
  labels: {
    'nav.waf': ['WAF', 'WAF'],
    'trafficError.waf-blocked': ['Blocked by the WAF', 'WAF가 차단함'],
    'trafficError.waf-unavailable': ['WAF unavailable', 'WAF 사용 불가'],
  },
  serverKo: () => [import('../messages/ko.ts')],
  edgeView: {
    name: 'waf',
    fields: ['waf'],
    order: 10,
    help: 'filters/waf',
    terms: 'waf firewall modsecurity owasp crs false positive exclusion 웹방화벽 방화벽 오탐 예외',
  },
  slots: {
    'edge:waf': async () => (await import('./Waf.tsx')).Waf,
    site: async () => (await import('./WafReview.tsx')).WafReview,
    afterFilters: async () => (await import('./SiteExclusions.tsx')).SiteExclusions,
    fileKind: () => Promise.resolve({ name: 'waf-rules', administratorOnly: true }),
    forms: async () => (await import('./forms.tsx')).forms,
  },
  places: { wafEngine: '/listeners' },
  topics: [
    {
      label: ['WAF settings', 'WAF 설정'],
      href: '/listeners/:http#listener-filters/filter-waf',
      terms: 'paranoia detect block 탐지',
    },
  ],
}
