/**
 * Service templates: pool and listener settings for common services, for the console's setup and `haechi template`.
 * docs/reference/templates.md gives the reasons. Data only.
 */
import type { HealthCheck, Listener, Pool } from '../schema/document.ts'
import { webCheckTiming } from '../expansion/web-defaults.ts'

type ListenerSettings = Omit<Partial<Listener>, 'tls'> & { readonly protocol: 'http' | 'tcp' | 'udp' }

export interface Template {
  readonly title: string
  /** The real server in its test. Left out: the health check has run only against a mock. */
  readonly testedWith?: string
  /** Proposed name of the pool and the listener. */
  readonly name: string
  /** Port of a server that is entered without one. */
  readonly port: number
  /** Proposed port of the listener. Left out: that of the first server. */
  readonly listenerPort?: number
  /** The listener has this many consecutive ports. */
  readonly portCount?: number
  readonly healthCheck: Partial<HealthCheck>
  /** The fields of the health check that the user enters. */
  readonly credentials?: Readonly<Partial<Record<'user' | 'password' | 'secret', 'required' | 'optional'>>>
  readonly pool?: Partial<Pool>
  readonly persistence?: Partial<NonNullable<Pool['persistence']>>
  readonly listener: ListenerSettings
  /** Another listener for the pool, on the same port unless it has its own. `suffix` ends its name. */
  readonly second?: { readonly suffix: string; readonly listener: ListenerSettings }
  /** The user chooses a certificate for the listener. */
  readonly terminatesTls?: true
  /** Only the primary passes the health check, so replicas are standbys. */
  readonly primaryOnly?: true
}

export const templateIds = [
  'web',
  'grpc',
  's3',
  'kubernetes',
  'postgresql',
  'patroni',
  'mariadb',
  'redis',
  'smtp',
  'imap',
  'dovecot',
  'exchange',
  'ldap',
  'radius',
  'dns',
  'syslog',
  'ftp',
  'sftp',
  'rdp',
  'tcp',
] as const
export type TemplateId = (typeof templateIds)[number]

/** RFC 1035 §4.1: a query with the ID "HC", no flags and one question: the SOA record of the root, class IN. */
const dnsQuery = String.raw`HC\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\x00\x06\x00\x01`

/** An X.224 Connection Request that offers TLS and CredSSP. The response begins with a TPKT header. */
const rdpRequest = String.raw`\x03\x00\x00\x13\x0e\xe0\x00\x00\x00\x00\x00\x01\x00\x08\x00\x03\x00\x00\x00`

const imapSteps = [{ expect: '* OK' }, { send: String.raw`a LOGOUT\r\n`, contains: 'a OK' }]

/** For servers that start a process or write a log line for each connection. */
const infrequent = { interval: '5s', timeout: '5s', fall: 2 }

export const templates: Readonly<Record<TemplateId, Template>> = {
  web: {
    title: 'Web application',
    testedWith: 'nginx',
    name: 'web',
    port: 80,
    listenerPort: 80,
    healthCheck: { type: 'http', ...webCheckTiming },
    pool: { serveWhenSlow: true },
    listener: { protocol: 'http' },
  },
  kubernetes: {
    title: 'Kubernetes API',
    name: 'kubernetes',
    port: 6443,
    healthCheck: { type: 'https', path: '/readyz', expectStatus: '200' },
    pool: { balance: 'least-connections' },
    // A watch stays open for at least 30 minutes, and may be silent all that time.
    listener: { protocol: 'tcp', tunnelTimeout: '2h' },
  },
  patroni: {
    title: 'PostgreSQL with Patroni',
    testedWith: 'Patroni',
    name: 'postgres',
    port: 5432,
    healthCheck: { type: 'http', port: 8008, path: '/primary', expectStatus: '200', timeout: '5s' },
    // After a switchover, the new primary can be up before the old one has failed enough checks.
    pool: { balance: 'single-active', closeOnDown: true, connectTimeout: '4s' },
    listener: { protocol: 'tcp', tunnelTimeout: '24h' },
    primaryOnly: true,
  },
  redis: {
    title: 'Redis primary',
    testedWith: 'Redis',
    name: 'redis',
    port: 6379,
    healthCheck: { type: 'redis', role: 'primary', interval: '1s', fall: 2 },
    credentials: { user: 'optional', password: 'optional' },
    pool: { balance: 'single-active', closeOnDown: true },
    // Redis does not close idle clients, and subscribers can be silent for long.
    listener: { protocol: 'tcp', tunnelTimeout: '24h' },
    primaryOnly: true,
  },
  exchange: {
    title: 'Exchange / IIS',
    name: 'exchange',
    port: 443,
    healthCheck: { type: 'https', path: '/owa/healthcheck.htm', expectStatus: '200', interval: '5s', timeout: '5s' },
    pool: { balance: 'least-connections', serveWhenSlow: true },
    // ActiveSync holds a request open for up to 30 minutes with the recommended heartbeat.
    listener: { protocol: 'tcp', tunnelTimeout: '1h' },
  },
  grpc: {
    title: 'gRPC service',
    testedWith: 'grpc-js',
    name: 'grpc',
    port: 50051,
    healthCheck: { type: 'grpc' },
    // A streaming call may be silent in either direction.
    pool: { protocol: 'http2', serverIdleTimeout: '1h' },
    listener: { protocol: 'http', http2: { cleartext: true }, clientIdleTimeout: '1h' },
  },
  dns: {
    title: 'DNS',
    testedWith: 'Knot DNS',
    name: 'dns',
    port: 53,
    // Any response with the ID counts: an authoritative server refuses this query, and is healthy.
    healthCheck: { type: 'udp', send: dnsQuery, expect: 'HC' },
    listener: { protocol: 'tcp', tunnelTimeout: '30s' },
    second: { suffix: 'udp', listener: { protocol: 'udp', udpResponses: 1, udpTimeout: '5s' } },
  },
  postgresql: {
    title: 'PostgreSQL primary',
    testedWith: 'PostgreSQL',
    name: 'postgres',
    port: 5432,
    healthCheck: { type: 'postgresql', role: 'primary', timeout: '5s' },
    credentials: { user: 'required', password: 'optional' },
    pool: { balance: 'single-active', closeOnDown: true },
    listener: { protocol: 'tcp', tunnelTimeout: '24h' },
    primaryOnly: true,
  },
  mariadb: {
    title: 'MariaDB, one writer',
    testedWith: 'MariaDB',
    name: 'mariadb',
    port: 3306,
    healthCheck: { type: 'mysql', role: 'primary', timeout: '5s' },
    credentials: { user: 'required', password: 'optional' },
    pool: { balance: 'single-active', closeOnDown: true },
    // The server's `wait_timeout` is 8 hours.
    listener: { protocol: 'tcp', tunnelTimeout: '9h' },
    primaryOnly: true,
  },
  smtp: {
    title: 'SMTP',
    testedWith: 'aiosmtpd',
    name: 'smtp',
    port: 25,
    // Some servers delay their greeting to detect spam software.
    healthCheck: { type: 'smtp', interval: '10s', timeout: '10s', fall: 2 },
    pool: { balance: 'least-connections' },
    // A client waits 10 minutes for the reply to a message.
    listener: { protocol: 'tcp', tunnelTimeout: '15m' },
  },
  imap: {
    title: 'IMAP over TLS',
    testedWith: 'Dovecot',
    name: 'imap',
    port: 993,
    healthCheck: { type: 'tls', steps: imapSteps, ...infrequent },
    pool: { balance: 'hash', closeOnDown: true },
    // IDLE can be silent for 29 minutes.
    listener: { protocol: 'tcp', tunnelTimeout: '1h' },
  },
  dovecot: {
    title: 'Dovecot, TLS offload',
    testedWith: 'Dovecot',
    name: 'imap',
    port: 10143,
    listenerPort: 993,
    healthCheck: { type: 'tcp', steps: imapSteps, ...infrequent },
    pool: { balance: 'hash', closeOnDown: true, sendProxyProtocol: 'v2-tls' },
    listener: { protocol: 'tcp', tunnelTimeout: '1h' },
    terminatesTls: true,
  },
  ldap: {
    title: 'LDAP',
    testedWith: 'OpenLDAP',
    name: 'ldap',
    port: 389,
    healthCheck: { type: 'ldap', ...infrequent },
    credentials: { user: 'optional', password: 'optional' },
    pool: { balance: 'least-connections', closeOnDown: true },
    listener: { protocol: 'tcp', tunnelTimeout: '1h' },
  },
  radius: {
    title: 'RADIUS',
    testedWith: 'FreeRADIUS',
    name: 'radius',
    port: 1812,
    portCount: 2,
    healthCheck: { type: 'radius', ...infrequent },
    credentials: { secret: 'required', user: 'optional' },
    // All rounds of an EAP login, and its accounting, must reach one server.
    pool: { balance: 'hash' },
    // The response may wait for a user's second factor.
    listener: { protocol: 'udp', memberPort: 'same', udpTimeout: '2m' },
  },
  syslog: {
    title: 'Syslog',
    testedWith: 'rsyslog',
    name: 'syslog',
    port: 514,
    // Syslog has no responses, so only TCP can show that a host is gone.
    healthCheck: { type: 'tcp', interval: '1s', fall: 2 },
    pool: { closeOnDown: true },
    listener: { protocol: 'tcp', tunnelTimeout: '24h' },
    second: { suffix: 'udp', listener: { protocol: 'udp', udpBalance: 'datagram' } },
  },
  ftp: {
    title: 'FTP, passive mode',
    testedWith: 'vsftpd',
    name: 'ftp',
    port: 21,
    healthCheck: {
      type: 'tcp',
      steps: [{ expect: '220' }, { send: String.raw`QUIT\r\n`, contains: '221' }],
      ...infrequent,
    },
    // A data connection must not be retried: on another server, its port belongs to another client.
    pool: { retries: 0, closeOnDown: true },
    persistence: { type: 'source', ttl: '24h' },
    // The control connection is silent during a transfer.
    listener: { protocol: 'tcp', tunnelTimeout: '12h' },
    second: { suffix: 'passive', listener: { protocol: 'tcp', port: 21000, portEnd: 22000, memberPort: 'same' } },
  },
  sftp: {
    title: 'SFTP',
    testedWith: 'OpenSSH',
    name: 'sftp',
    port: 22,
    healthCheck: { type: 'tcp', steps: [{ contains: 'SSH-' }], ...infrequent },
    pool: { balance: 'least-connections' },
    listener: { protocol: 'tcp', tunnelTimeout: '2h' },
  },
  rdp: {
    title: 'Remote Desktop (RDP)',
    testedWith: 'xrdp',
    name: 'rdp',
    port: 3389,
    healthCheck: { type: 'tcp', send: rdpRequest, expect: String.raw`\x03\x00`, ...infrequent },
    pool: { balance: 'least-connections', rdpRoutingToken: true },
    persistence: { type: 'rdp-cookie', ttl: '24h' },
    listener: { protocol: 'tcp', tunnelTimeout: '12h' },
  },
  s3: {
    title: 'S3 object storage',
    testedWith: 'SeaweedFS',
    name: 's3',
    port: 9000,
    // The check has no signature, so a working server may deny it.
    healthCheck: { type: 'http', expectStatus: '200,403', ...webCheckTiming },
    // Completing a multipart upload can take minutes.
    pool: { balance: 'least-connections', serverIdleTimeout: '10m', serveWhenSlow: true },
    listener: { protocol: 'http' },
  },
  tcp: {
    title: 'Other TCP',
    testedWith: 'nginx',
    name: 'tcp',
    port: 80,
    healthCheck: { type: 'tcp' },
    listener: { protocol: 'tcp' },
  },
}
