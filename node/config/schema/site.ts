/** Configuration schema for sites, and for their policy, which holds whichever listener or route serves them. */
import Type, { type Static } from 'typebox'
import { HeaderEdits } from './base/headers.ts'
import { Clear, filtersInheriting } from './base/inheriting.ts'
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
import {
  pathConditionFields,
  pathRoutingFields,
  siteFrontFields,
  siteRoutingFields,
  siteTargetFields,
} from './site-routing.ts'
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
  ...filtersInheriting(filterFields, ['all']),
}

const pathNameFields = {
  path: Type.String({
    pattern: cleanPathPattern,
    maxLength: 2048,
    description:
      'A path prefix, by whole segments. Its guards match in every letter case and spelling, as the request arrived and after each rewrite.',
  }),
  ...pathConditionFields,
  description: Description,
}

const pathPolicyFields = {
  deny: Switch(false, 'true: every request is refused.'),
  status: OptionalField(
    Type.Integer({ minimum: 400, maximum: 599, description: 'With `deny`: the status. Left out: 403.' }),
    { implied: 403 },
  ),
  except: Type.Optional(
    Type.Array(OneOf(siteGuardNames), {
      maxItems: 16,
      description:
        'Guards of this site, and of its shorter paths, that do not apply here. The request must spell the path exactly. Guards of listeners, routes and other sites still apply. But in a site with servers, `maxRequestBodyBytes` also replaces their limit.',
    }),
  ),
  ...policyFields,
  clear: Clear,
}

/** A path without its target. */
export type SitePath = Static<Type.TObject<typeof pathNameFields & typeof pathPolicyFields>>

const EntryPath = Type.Object(
  { ...pathNameFields, ...pathRoutingFields, ...pathPolicyFields },
  {
    ...closed,
    description:
      'A path of a site. An exact path comes first, then the longest prefix. It inherits what it does not set from the next shorter path without conditions, or from the site. The guards of all matching paths apply.',
  },
)
export type EntryPath = Static<typeof EntryPath>

const siteNameFields = {
  name: Name,
  description: Description,
  hosts: Type.Array(Type.String({ pattern: routeHostPattern, maxLength: 253 }), {
    maxItems: 256,
    description:
      'Host names, as in routes: exact, or `*.` and a suffix. The guards of all sites that match a request apply.',
  }),
}

const sitePolicyFields = {
  listeners: Type.Optional(
    Type.Array(NameOf('Name of an http or https listener.'), {
      maxItems: 256,
      description:
        'Limits the site to these listeners, so that a host can be another site elsewhere. Left out: the policy holds on all http and https listeners.',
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
  clear: Clear,
  errorPages: Type.Optional(
    Type.Array(ErrorPage, {
      maxItems: 16,
      description: 'Custom pages for errors that Haechi generates. For other statuses, the listener’s pages apply.',
    }),
  ),
}

/** A site without its addresses and targets, as the expanded document has it. */
export type SitePolicy = Static<Type.TObject<typeof siteNameFields & typeof sitePolicyFields>> & {
  paths?: SitePath[]
  /** Only in the effective document: the other sites below its wildcard, which its maintenance does not close. */
  openHosts?: string[]
}

export const SiteEntry = Type.Object(
  {
    ...siteNameFields,
    ...siteFrontFields,
    ...siteTargetFields,
    ...sitePolicyFields,
    paths: Type.Optional(
      Type.Array(EntryPath, { maxItems: 256, description: 'Targets, restrictions and exceptions by path.' }),
    ),
    ...siteRoutingFields,
  },
  {
    ...closed,
    description:
      'Host names with their certificate, servers, paths and policy. Without a target, it is only the policy for routes of listeners. Its guards add to those of listeners and routes, and also cover the IP address and unknown hosts where these reach the site’s servers.',
  },
)
export type SiteEntry = Static<typeof SiteEntry>

/** The fields of a site or path that its expansion turns into listeners, routes and pools. */
export const routingFieldNames: readonly string[] = Object.keys({
  ...siteFrontFields,
  ...siteTargetFields,
  ...siteRoutingFields,
  ...pathRoutingFields,
})

/** The guards and filters that a site or path turns on. */
export const settingNamesOf = (owner: SitePolicy | SitePath): string[] =>
  Object.entries(owner).flatMap(([key, value]) =>
    (key === 'deny' || key in policyFields) && isEnabled(value) ? key : [],
  )

export const documentSiteFields = {
  sites: Type.Optional(
    Type.Array(SiteEntry, {
      maxItems: 10_000,
      description: 'Web sites and HTTP services, by host name. Left out: none.',
    }),
  ),
}
