/** Which guards stand between clients and servers. */
import { defineMessages } from '../message.ts'

export const exposureMessages = defineMessages('exposure', {
  deny: 'refusal',
  rule: 'refusal (rule {{key}})',
  condition: 'client condition',
  access: 'allow list ({{values}})',
  blocked: 'deny list ({{values}})',
  auth: 'authentication ({{key}})',
  claim: 'required claim ({{key}})',
  certificate: 'client certificate ({{values}})',
  subject: 'certificate subject check',
  spiffe: 'SPIFFE check',
  maintenance: 'maintenance page',
  ban: 'automatic ban',
  challenge: 'browser challenge',
  rateLimit: 'rate limit',
  concurrency: 'concurrency limit',
  bodyLimit: 'body size limit',
  script: 'script ({{key}})',
  waf: 'blocking WAF',
  wafBody: 'WAF body inspection',
  wafSetting: 'WAF setting `{{key}}`',
  wafHead: 'blocking WAF (without bodies)',
  ofSite: 'the {{label}} of site {{name}}',
  ofListener: 'the {{label}} of listener {{name}}',
  ofRoute: 'the {{label}} of route {{name}}',
  removed: 'Listener {{listener}}: {{urls}} would be served without {{guard}}.',
  added: 'Listener {{listener}}: {{urls}} would get {{guard}}.',
  bypassed: 'Listener {{listener}}: {{urls}} would be a way around {{guard}}, which protects {{guarded}}.',
  bypassedByMount:
    'Listener {{listener}}: {{urls}} would be a way around {{guard}}, which protects {{guarded}}. To guard it too, add this to the `paths` of site {{host}}: {{paths}}',
  widened: 'Listener {{listener}}: {{guard}} would admit further clients to {{urls}}.',
  wayAround: '{{urls}} on listener {{listener}} is served without {{guard}}',
  unknownGuarded:
    'Listener {{listener}}: the IP address and unknown hosts reach the servers of site {{sites}}, and get its guards too, for example at {{url}}.',
  unknownRefused:
    'Listener {{listener}}: the IP address and unknown hosts would get 403, because they reach the servers of too many sites with different guards. List the names that should be served in a route.',
  anyClientAddress:
    'Listener {{listener}} trusts every source, or every private one, as a proxy, so a client can state any address and pass the guards that go by address. List only your proxies in `{{field}}`.',
  uncheckedScript: 'Not checked: which requests script {{name}} refuses or sends elsewhere.',
  uncheckedPattern:
    'Not checked: the guards of all requests that the patterns or conditions of route {{name}} cover. Only examples were tried.',
  uncheckedRules: 'Not checked: the guards of all requests that the rules of {{name}} cover. Only examples were tried.',
  uncheckedRefusal:
    'Not checked: whether the requests that rule {{number}} in `{{list}}` of {{name}} refuses would still be refused. No sample request meets the conditions that decide this.',
  uncheckedServers:
    'Not checked: which servers belong to site {{name}}, so unknown hosts do not get its guards. Set its `listeners`, or list its hosts in a route.',
  uncheckedSize:
    'Not checked: the guards of some requests on listener {{listener}}, which has too many paths, listed addresses or names for the same servers.',
  uncheckedChange:
    'Not checked: the remaining guards, because the change affects too many requests. To check them, split the change.',
  uncheckedError: 'Not checked: some guards, because of an internal error. The log of the node has the cause.',
  uncheckedRest: 'Not checked: the remaining names, because the table is full. Ask for one host.',
  andMore: '{{guard}} and {{more}} more',
  sameCause: '{{way}}; the same holds for {{more}} more: {{urls}}',
  oneOf: '{{way}} (1 of {{total}})',
  notAccepted: 'No way around a guard is accepted with the id {{id}}.',
  revoked: '{{id}} is no longer accepted',
  noFinding: 'There is no way around a guard with the id {{id}}.',
  withId: '{{effect}} (id: {{id}})',
})
