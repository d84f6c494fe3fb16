/**
 * Secrets in the configuration document, of BGP sessions, of health checks, of the trace collector and of the destinations of alarms (the path of a webhook's address is one, too: chat services know
 * their users by it): sealed before it is stored, so that neither
 * revisions, differences and the audit log nor the witness have them in clear. Who sends the sealed text back leaves the secret as it is.
 */
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { type Sealer, sealerOf } from './seal.ts'

const prefix = 'sealed:'

/** What a secret is for: one cannot be put in the place of the other. */
type Purpose =
  | 'acme-secret'
  | 'auth-secret'
  | 'bgp-password'
  | 'alarm-secret'
  | 'webhook-path'
  | 'check-password'
  | 'discovery-token'
  | 'gslb-secret'
  | 'trace-header'

/**
 * The document with every secret sealed. One that is the same as before keeps its sealed text: the same file applied twice
 * changes nothing.
 * @param before the document in force
 * @param directory data directory of this node
 */
export function withSealedPasswords(
  document: ConfigurationDocument,
  before: ConfigurationDocument,
  directory: string,
): ConfigurationDocument {
  if (!secretsOf(document).some((secret) => !secret.startsWith(prefix))) return document
  const sealer = sealerOf(directory)
  if (sealer === undefined) throw new Error('this machine has no key to seal passwords with')
  // By purpose and clear text. New secrets are added too: one that stands in two places must get one sealed text, or the
  // next application of the same file would replace the second with the first.
  const known = new Map<string, string>()
  withSecrets(before, (sealed, purpose) => {
    const clear = sealed.startsWith(prefix) ? openPassword(sealed, sealer, purpose) : undefined
    if (clear !== undefined && !known.has(`${purpose}:${clear}`)) known.set(`${purpose}:${clear}`, sealed)
    return sealed
  })
  return withSecrets(document, (secret, purpose) => {
    if (secret.startsWith(prefix)) return secret
    const key = `${purpose}:${secret}`
    const sealed =
      known.get(key) ?? prefix + Buffer.from(sealer.seal(purpose, Buffer.from(secret))).toString('base64url')
    known.set(key, sealed)
    return sealed
  })
}

/** In clear; undefined when it was sealed by another cluster, or has been changed. */
export function openPassword(
  password: string,
  sealer: Sealer | undefined,
  purpose: Purpose = 'bgp-password',
): string | undefined {
  if (!password.startsWith(prefix)) return password
  const opened = sealer?.open(purpose, Buffer.from(password.slice(prefix.length), 'base64url'))
  return opened === undefined ? undefined : Buffer.from(opened).toString()
}

/** The document with its secrets in clear, for a backup that is encrypted itself. One that this cluster has not sealed stays as it is, and `lost` is told. */
export function withOpenedPasswords(
  document: ConfigurationDocument,
  sealer: Sealer,
  lost: () => void,
): ConfigurationDocument {
  return withSecrets(document, (secret, purpose) => {
    const opened = openPassword(secret, sealer, purpose)
    if (opened === undefined) lost()
    return opened ?? secret
  })
}

function secretsOf(document: ConfigurationDocument): string[] {
  const found: string[] = []
  withSecrets(document, (secret) => {
    found.push(secret)
    return secret
  })
  return found
}

/** The address of a webhook with its path in clear; undefined when it was sealed by another cluster. */
export function openUrl(url: string, sealer: Sealer | undefined): string | undefined {
  let isOpen = true
  const opened = withPath(url, (path) => {
    const clear = openPassword(path, sealer, 'webhook-path')
    isOpen = clear !== undefined
    return clear ?? path
  })
  return isOpen ? opened : undefined
}

/** What comes after the host is a secret; the host is not. */
function withPath(url: string, change: (path: string) => string): string {
  const start = url.indexOf('/', url.indexOf('//') + 2) + 1
  return start === 0 || start === url.length ? url : url.slice(0, start) + change(url.slice(start))
}

const authSecretFields: ReadonlySet<string> = new Set(['secret', 'clientSecret', 'password', 'passwordHash'])

/** Authentication providers of all types have their secrets under the same few names, at any depth. */
function withAuthSecrets<T>(value: T, change: (secret: string) => string): T {
  if (Array.isArray(value)) return value.map((item: unknown) => withAuthSecrets(item, change)) as T
  if (typeof value !== 'object' || value === null) return value
  const entries = Object.entries(value).map(([name, item]: [string, unknown]) => [
    name,
    typeof item === 'string' && authSecretFields.has(name) ? change(item) : withAuthSecrets(item, change),
  ])
  return Object.fromEntries(entries) as T
}

/** The document with each secret replaced by what `change` makes of it. The one list of such fields. */
function withSecrets(
  document: ConfigurationDocument,
  change: (secret: string, purpose: Purpose) => string,
): ConfigurationDocument {
  const { acme, authProviders, bgp, alarms, discovery, gslb, tracing } = document
  const of = <K extends string, T extends { readonly [Key in K]?: string }>(item: T, key: K, purpose: Purpose): T => {
    const secret = item[key]
    return secret === undefined ? item : { ...item, [key]: change(secret, purpose) }
  }
  return {
    ...document,
    pools: document.pools.map((pool) => ({ ...pool, healthCheck: of(pool.healthCheck, 'password', 'check-password') })),
    ...(tracing?.headers === undefined
      ? {}
      : { tracing: { ...tracing, headers: tracing.headers.map((header) => of(header, 'secret', 'trace-header')) } }),
    ...(acme === undefined
      ? {}
      : {
          acme: {
            ...acme,
            accounts: acme.accounts.map((account) =>
              account.externalAccount === undefined
                ? account
                : { ...account, externalAccount: of(account.externalAccount, 'hmacKey', 'acme-secret') },
            ),
            dnsProviders: acme.dnsProviders.map((provider) => of(provider, 'secret', 'acme-secret')),
          },
        }),
    ...(authProviders === undefined
      ? {}
      : { authProviders: withAuthSecrets(authProviders, (secret) => change(secret, 'auth-secret')) }),
    ...(gslb === undefined
      ? {}
      : {
          gslb: {
            ...of(of(gslb, 'secret', 'gslb-secret'), 'previousSecret', 'gslb-secret'),
            zones: gslb.zones.map((zone) => ({
              ...zone,
              names: zone.names.map((name) => ({
                ...name,
                healthCheck: of(name.healthCheck, 'password', 'check-password'),
              })),
            })),
          },
        }),
    ...(discovery === undefined
      ? {}
      : {
          discovery: {
            ...discovery,
            consul: discovery.consul.map((connection) => of(connection, 'token', 'discovery-token')),
            kubernetes: discovery.kubernetes.map((connection) => of(connection, 'token', 'discovery-token')),
          },
        }),
    ...(bgp === undefined
      ? {}
      : { bgp: { ...bgp, neighbors: bgp.neighbors.map((neighbor) => of(neighbor, 'password', 'bgp-password')) } }),
    ...(alarms === undefined
      ? {}
      : {
          alarms: {
            ...alarms,
            webhooks: alarms.webhooks.map((webhook) => ({
              ...of(of(webhook, 'secret', 'alarm-secret'), 'routingKey', 'alarm-secret'),
              url: withPath(webhook.url, (path) => change(path, 'webhook-path')),
            })),
            mail: alarms.mail.map((mail) => of(mail, 'password', 'alarm-secret')),
          },
        }),
  }
}
