/**
 * Every kind of outside service, with the rows that test it.
 * `structure/outside-services.test.ts` compares it with the schema.
 */
import type { serviceKinds } from '../../../node/observe/dependencies/kinds.ts'
import { alarmSyslog, mail, oauthMail, outboundProxy, s3, sftp, syslog, tracing, webhook } from './delivery-rows.ts'
import { consoleLdap, consoleOidc, forwardAuth, jwks, ldap, oidc, radius } from './sign-in-rows.ts'
import type { Row } from './stage.ts'
import { acme, consul, dns, dnsProvider, gslbSite, kubernetes, listUrl, ocsp } from './update-rows.ts'

interface Service {
  /** The fields of the document that name it, or that hold Haechi's credential for it. */
  readonly fields: readonly string[]
  readonly rows: readonly Row[]
}

const under = (path: string, names: string): string[] => names.split(' ').map((name) => `${path}.${name}`)

export const table: Readonly<Record<(typeof serviceKinds)[number], Service>> = {
  oidc: { fields: under('authProviders.oidc', 'issuer clientSecret'), rows: [oidc] },
  'console-oidc': { fields: [], rows: [consoleOidc] },
  jwks: { fields: ['authProviders.jwt.jwksUrl'], rows: [jwks] },
  ldap: { fields: under('authProviders.ldap', 'servers bindPassword'), rows: [ldap] },
  'console-ldap': { fields: under('directory.ldap', 'servers bindPassword'), rows: [consoleLdap] },
  radius: { fields: under('directory.radius', 'servers.host secret'), rows: [radius] },
  'forward-auth': { fields: under('authProviders.forward', 'pool host'), rows: [forwardAuth] },
  acme: { fields: under('acme.accounts', 'directory externalAccount.hmacKey'), rows: [acme] },
  'dns-provider': { fields: under('acme.dnsProviders', 'server url secret'), rows: [dnsProvider] },
  ocsp: { fields: [], rows: [ocsp] },
  'list-url': { fields: ['listSources.urls'], rows: [listUrl] },
  dns: { fields: ['dns.resolvers.address'], rows: [dns] },
  consul: { fields: under('discovery.consul', 'url token'), rows: [consul] },
  kubernetes: { fields: under('discovery.kubernetes', 'url token'), rows: [kubernetes] },
  backup: {
    fields: under('backups', 'sftp.host sftp.password sftp.privateKey s3.endpoint s3.secretAccessKey'),
    rows: [sftp, s3],
  },
  webhook: { fields: under('alarms.webhooks', 'url routingKey secret'), rows: [webhook] },
  mail: { fields: under('alarms.mail', 'host password oauth.tokenUrl oauth.clientSecret'), rows: [mail, oauthMail] },
  syslog: { fields: ['syslog.collectors.host'], rows: [syslog] },
  'alarm-syslog': { fields: ['alarms.syslog.host'], rows: [alarmSyslog] },
  tracing: { fields: under('tracing', 'endpoint headers.secret'), rows: [tracing] },
  'outbound-proxy': { fields: under('outboundProxy', 'url password'), rows: [outboundProxy] },
  'gslb-site': { fields: under('gslb', 'sites.addresses secret previousSecret'), rows: [gslbSite] },
}
