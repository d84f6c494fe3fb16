/** The `spiffe` setting of listeners and routes. */
import Type from 'typebox'
import { FilterField, type FeatureSchema } from '../../config/schema/base/feature.ts'
import { annotated, HeaderName } from '../../config/schema/base/parts.ts'
import { SpiffeIds } from '../../config/schema/base/tls.ts'
import { httpRoutes } from '../../config/values/route-kinds.ts'

const spiffe = FilterField(
  {
    allow: Type.Optional(
      SpiffeIds(
        'The admitted clients, all of one trust domain: a SPIFFE id, `spiffe://DOMAIN/PATH/*` for the ids below a path, or `spiffe://DOMAIN`. Required unless `enabled` is false. A change applies to the next request, and ends the tunnels of clients that it refuses.',
      ),
    ),
    header: Type.Optional(
      HeaderName(
        'For https: the request header that passes the client’s SPIFFE id to members. A client’s own copy is removed on every route of the listener, which may not otherwise set or match the header. Scripts can only read it. A listener can use 16 such names. Left out: none.',
      ),
    ),
  },
  'Admits clients by the SPIFFE id of their certificate. It needs `tls.clientAuth`, or a route’s `access.clientAuthority`. A client without a certificate is always refused. On one listener, each authority serves one trust domain: its roots for other domains are not trusted, even on routes without `spiffe`. Left out: all, or for a route the setting of the listener.',
  { inheritedBy: 'routes', appliesToRoutes: httpRoutes },
)

export const spiffeSchema = {
  filters: { spiffe },
  listener: { spiffe: annotated(spiffe, { appliesTo: ['https', 'tcp'] }) },
} satisfies FeatureSchema
