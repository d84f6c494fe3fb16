/** What xDS adds to the console. */
import type { ConsoleFeature } from '../../../../webui/src/features/feature.ts'

export const xds: ConsoleFeature = {
  words: { en: () => import('./en.ts'), ko: () => import('./ko.ts') },
  serverKo: () => [import('../messages/ko.ts')],
  slots: {
    pool: async () => (await import('./PoolXds.tsx')).PoolXds,
    listeners: async () => (await import('./ServerPanel.tsx')).ServerPanel,
  },
  places: { xds: '/listeners' },
  references: {
    listeners: ({ pools }) =>
      pools.flatMap(({ xds: mark }, at) =>
        mark?.listener === undefined ? [] : { pointer: `/pools/${at}/xds/listener`, name: mark.listener },
      ),
  },
  topics: [{ label: ['xDS', 'xDS'], href: '/listeners#xds', terms: 'envoy proxyless nack' }],
}
