/** Configuration schema for sites: the policy of host names, whichever listener or route serves them. */
import Type, { type Static } from 'typebox'
import { HeaderEdits } from './base/headers.ts'
import { routeLimitFields } from './base/limits.ts'
import {
  annotated,
  closed,
  Description,
  Name,
  NameOf,
  OneOf,
  OptionalField,
  routeHostPattern,
  Switch,
} from './base/parts.ts'
import { filterFields } from './feature-fields.ts'
import { bodyLimit, ErrorPage, routeHttpFields } from './http.ts'
import { cleanPathPattern } from './route-match.ts'
import { isEnabled, siteGuardNames } from '../values/guards.ts'

/** What a site and each of its paths can set. */
const policyFields = {
  rateLimit: routeLimitFields.rateLimit,
  maxRequestBodyBytes: annotated(
    bodyLimit('Largest request body; a larger one gets 413. Of several limits, the lowest applies. 0: no limit.'),
    { unit: 'bytes', implied: 0, guard: 'request' },
  ),
  headers: Type.Optional(HeaderEdits),
  rewriteResponse: routeHttpFields.rewriteResponse,
  ...filterFields,
}

const SitePath = Type.Object(
  {
    path: Type.String({
      pattern: cleanPathPattern,
      maxLength: 2048,
      description:
        'A path prefix, by whole segments. Its guards match in every letter case and spelling, as the request arrived and after each rewrite.',
    }),
    description: Description,
    deny: Switch(false, 'true: every request is refused.'),
    status: OptionalField(
      Type.Integer({ minimum: 400, maximum: 599, description: 'With `deny`: the status. Left out: 403.' }),
      { implied: 403 },
    ),
    except: Type.Optional(
      Type.Array(OneOf(siteGuardNames), {
        maxItems: 16,
        description:
          'Guards of this site, and of its shorter paths, that do not apply here. The request must spell the path exactly. Guards of listeners, routes and other sites still apply.',
      }),
    ),
    ...policyFields,
  },
  { ...closed, description: 'The policy of a path. All paths that match apply, in addition to the site.' },
)
export type SitePath = Static<typeof SitePath>

export const SitePolicy = Type.Object(
  {
    name: Name,
    description: Description,
    hosts: Type.Array(Type.String({ pattern: routeHostPattern, maxLength: 253 }), {
      maxItems: 256,
      description: 'Host names, as in routes: exact, or `*.` and a suffix. All sites that match a request apply.',
    }),
    listeners: Type.Optional(
      Type.Array(NameOf('Name of an http or https listener.'), {
        maxItems: 256,
        description: 'The listeners on which the policy holds. Left out: all http and https listeners.',
      }),
    ),
    formerPools: Type.Optional(
      Type.Array(NameOf('Name of a pool.'), {
        maxItems: 256,
        description:
          'Pools that the site has left. Unknown hosts that reach their servers must still pass its guards, except for maintenance. The site commands add a pool when they move the site. Left out: none.',
      }),
    ),
    ...policyFields,
    errorPages: Type.Optional(
      Type.Array(ErrorPage, {
        maxItems: 16,
        description: 'Custom pages for errors that Haechi generates. For other statuses, the listener’s pages apply.',
      }),
    ),
    paths: Type.Optional(Type.Array(SitePath, { maxItems: 256, description: 'Restrictions and exceptions by path.' })),
  },
  {
    ...closed,
    description:
      'Who may use some host names, and which filters apply. Its guards add to those of listeners and routes, and also cover the IP address and unknown hosts where these reach the site’s servers.',
  },
)
export type SitePolicy = Static<typeof SitePolicy>

/** The guards and filters that a site or path turns on. */
export const settingNamesOf = (owner: SitePolicy | SitePath): string[] =>
  Object.entries(owner).flatMap(([key, value]) =>
    (key === 'deny' || key in policyFields) && isEnabled(value) ? key : [],
  )

export const documentSiteFields = {
  sites: Type.Optional(
    Type.Array(SitePolicy, {
      maxItems: 10_000,
      description: 'The policies of sites. Routes decide where their requests go. Left out: none.',
    }),
  ),
}
