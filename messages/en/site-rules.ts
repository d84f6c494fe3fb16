/** Problems and changes of `sites`. */
import { defineMessages } from '../message.ts'

export const siteRuleMessages = defineMessages('siteRule', {
  kind: 'site',
  path: 'path {{name}}',
  noHosts: 'expected at least one host name; a policy for every host belongs on the listener',
  noListeners: 'expected at least one listener; leave `listeners` out for all http and https listeners',
  notHttp: '{{name}} is a {{protocol}} listener; only http and https listeners can enforce a policy',
  listedTwice: '{{name}} is listed twice',
  hostTaken: 'site {{site}} already has the host {{host}}; merge the two sites, or give them different `listeners`',
  pathTwice: 'matches the same requests as {{path}}; merge the two entries',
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
})
