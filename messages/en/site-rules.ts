/** Problems and changes of `sites`. */
import { defineMessages } from '../message.ts'

export const siteRuleMessages = defineMessages('siteRule', {
  kind: 'site',
  path: 'path {{name}}',
  noHosts: 'expected at least one host name; a policy for every host belongs on the listener',
  noListeners: 'expected at least one listener; leave `listeners` out for all http and https listeners',
  notHttp: '{{name}} is a {{protocol}} listener; only http and https listeners can enforce a policy',
  listedTwice: '{{name}} is listed twice',
  hostInMaintenance:
    '{{host}} is in maintenance, so its site cannot be split or joined with another until `haechi site maintenance {{host}} off`',
  hostTaken: 'site {{site}} already has the host {{host}}; merge the two sites, or give them different `listeners`',
  pathTwice: 'matches the same requests as {{path}}; merge the two entries',
  pathsDifferInSecret:
    'differs from {{path}} only in a credential, which cannot identify a path; list both values in one `regex`, or use `routes`',
  conditionalRefusal:
    'a request can match another path first, and skip the rule that refuses it; move these conditions into the rule, or use `deny`',
  refusalSkipped: 'another route can serve requests that this path refuses; use `deny`, or a rule of the site',
  refusalAfterStop:
    'a rule of the site or of a shorter path stops the list before these refusals; remove its `stop`, or move the refusals before it',
  pathWildcard: 'paths are prefixes and "*" is not a wildcard: "/admin" also matches "/admin/users"',
  pathEmptySegment: 'has an empty segment; write a single "/"',
  liftsNothing:
    'neither this site nor a shorter path has `{{guard}}`; `except` does not lift the guards of listeners, routes or other sites',
  needsExcept:
    'does not relax `{{guard}}` of the site or a shorter path; add `except: [{{guard}}]` to this path, or remove this setting',
  needsOwnGuard: 'has no effect without `{{guard}}` in the same site or path entry',
  noFormerPool: 'has no effect, because there is no pool {{name}}; correct or remove the name',
  emptyPath: 'has no effect; add `deny: true`, `except` or a filter',
  listenerGuardStays: 'does not turn off `{{guard}}` of listener {{listener}}; only a route can do that',
  siteGuardStays: 'does not turn off `{{guard}}` of site {{site}}; add a path with `except: [{{guard}}]` to that site',
  ambiguous:
    'no route lists a host of site {{site}}, and the listeners send its hosts to different servers, so its guards cannot cover requests by IP address; set its `listeners`, or add a route for its hosts',
  passesThrough:
    'passes {{host}} through without reading its requests, so the policy of site {{site}} does not apply; terminate TLS for this host, or remove it from the site',
  reachesServers:
    'lets clients reach the servers of site {{site}} without its policy, which only http and https listeners enforce',
  unserved:
    'no listener of this site serves {{host}}, so its policy guards nothing there; correct the name, or add a route for it',
  needsExactHosts: 'needs a site without wildcard hosts, because the TLS handshake selects the CA by server name',
  otherAuthority: 'a host can have only one client CA, and {{field}} names {{name}}',
  listenerVerifies:
    'listener {{listener}} serves this site, and already verifies client certificates with tls.clientAuth',
  needsAuthority:
    'needs access.clientAuthority on this site or path, or tls.clientAuth on each https listener that serves the site',
  unknown: 'there is no {{kind}} named "{{name}}"',
  needsTarget: 'has no effect without `servers` or `pool` in the site',
  noServers: 'expected at least one server',
  settingOfPool: 'applies only to `servers`; set it in pool {{name}}',
  poolNameTaken: 'these servers need a pool named {{name}}, but another pool has that name; set `poolName` beside them',
  orderNameTaken:
    'the site needs a managed certificate named {{name}}, but another order has that name; use it with `certificate: {{name}}`, or set `acme.name`',
  canaryIsMain: 'the site already sends its requests to pool {{name}}',
  percentStep: 'expected steps of 0.1',
  noPort: 'the site needs at least one port',
  noHttpsListener: 'has no effect, because none of the site’s listeners is an https listener',
  portTaken: 'port {{port}} belongs to the {{protocol}} listener {{name}}; choose another address or port in `listen`',
  listenerManaged: 'listener {{name}} is managed by {{owner}}; choose another address or port in `listen`',
  listenerRedirects:
    'listener {{name}} redirects every request to HTTPS on port {{port}}, where this site is not served; remove its `redirectToHttps`',
  notOwnListener: 'listener {{name}} does not serve this site; its listeners are {{names}}',
  defaultTaken: 'site {{site}} already serves the other names on listener {{listener}}',
  hostInRoute:
    'route {{route}} of listener {{listener}} already serves {{host}}; remove the name there, or convert that site with `haechi site adopt`',
  pathHidden:
    'route {{route}} responds to all requests for this path on listener {{listener}}; change or remove that route in the site’s `routes`',
  routeHosts: 'a site’s routes match its `hosts`; to serve other names too, set `defaultOn`',
  noRedirectTarget: 'needs a host without a wildcard to redirect to',
  redirectTaken: '{{host}} is already a name of site {{site}}',
  poolOfSite: 'pool {{name}} is made from the servers of site {{site}}; to rename or remove it, change the site',
  routeOfSite: 'route {{name}} is made from site {{site}}; change the site instead',
  listenerOfSite: 'site {{site}} needs listener {{name}}; to close the port, change the site’s `listen`',
  orderOfSite: 'certificate {{name}} is ordered for site {{site}}; change the site’s `hosts` or `certificate` instead',
  routeStays: 'route {{route}} of listener {{listener}} {{cause}}',
  causePassthrough: 'passes TLS through',
  causeSomeHosts: 'lists only some of the site’s names',
  causeHostPattern: 'matches other hosts by a pattern',
  causeSharedLimit: 'has one rate limit for several sites',
  causeListeners: 'does not fit the site’s routes or policy on its other listeners',
  causeOrder: 'would get other requests for {{host}} than now',
  listenerStays: 'listener {{listener}} is managed by {{owner}}',
  certificateChanges: '{{host}} would get another certificate on listener {{listener}}',
  guardsChange: 'the routes for all hosts on listener {{listener}} would get other guards of sites than now',
  dividedPolicy: 'its policy is divided between the entries {{names}}',
  noOwnRoute: 'no route lists its names, and the route for all hosts cannot be copied',
  convertAlone: 'its routes depend on those of other sites; convert it by itself',
})
