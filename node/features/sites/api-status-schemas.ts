/** Schemas of the traffic and the certificates of a site. */
import { Type } from 'typebox'
import { CertificateView } from '../../traffic/certificates/schemas.ts'
import { byFigure } from '../../observe/traffic/route-totals.ts'
import { List, type Shape } from '../../observe/schema-kit.ts'
import { figureTexts } from './figures.ts'

export const TrafficRange = Type.Enum(['5m', '1h', '24h'])

export const SiteTraffic = Type.Object({
  range: TrafficRange,
  sinceEpochMs: Type.Union([Type.Number(), Type.Null()], {
    description: 'When recording began. Null: the site is not recorded, because the history is full.',
  }),
  fromEpochMs: Type.Number({ description: 'The start of the first step.' }),
  untilEpochMs: Type.Number({ description: 'The end of the last step, which may be shorter than the others.' }),
  stepMs: Type.Integer(),
  totals: Type.Object(byFigure((figure) => Type.Number({ description: figureTexts[figure][1] }))),
  cacheHitRatio: Type.Union([Type.Number(), Type.Null()], {
    description: 'Hits divided by hits and misses. Null: there were none.',
  }),
  values: Type.Object(
    byFigure(() => List(Type.Number())),
    { description: 'The counts of each step.' },
  ),
  missing: List(Type.String({ description: 'A node that did not respond. What it reported earlier is included.' })),
})
export type SiteTraffic = Shape<typeof SiteTraffic>

export const SiteStatus = Type.Object({
  host: Type.String(),
  requestsPerSecond: Type.Number({ description: 'On all nodes, over the last minute.' }),
  serverErrorsPerSecond: Type.Number(),
  certificate: Type.Optional(
    Type.Pick(CertificateView, ['state', 'notAfterEpochMs'], {
      description: 'Of the certificates that its listeners have for the host, the one that expires first.',
    }),
  ),
})
export type SiteStatus = Shape<typeof SiteStatus>

export const SiteCertificate = Type.Object({
  listener: Type.String(),
  certificate: Type.Union([Type.Omit(CertificateView, ['usedBy']), Type.Null()], {
    description: 'Null: no certificate of the listener is valid for the host, or it is not issued yet.',
  }),
})
export type SiteCertificate = Shape<typeof SiteCertificate>
