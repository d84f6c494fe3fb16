/**
 * Tells ACME certificates from uploaded ones. The origin is a line of explanatory text (RFC 7468 §2) before the sealed
 * private key, so it is stored atomically with the certificate and follows it through rollbacks and backups.
 */
import type { Sealer } from './seal.ts'
import type { StoredCertificate } from '../../state/types.ts'
import { parseJson } from '../../base/json/parse.ts'
import { summariesOf } from '../../base/x509/summary.ts'
import { StandIns, type IssuedCertificate } from '../proxy/tls/stand-ins.ts'

export interface Origin {
  /** Of the order's CA, hosts and key type. */
  readonly certificateDigest: string
  readonly orderUrl: string
  readonly directory: string
  /** For ARI (RFC 9773 §4.1). */
  readonly certificateId?: string | undefined
}

const prefix = 'ACME origin: '
const known = new WeakMap<StoredCertificate, Origin | undefined>()

/** The `sealedKey` of an issued certificate. */
export function sealWithOrigin(name: string, keyPem: string, origin: Origin, sealer: Sealer): Uint8Array {
  const line = prefix + Buffer.from(JSON.stringify(origin)).toString('base64')
  return sealer.seal({ keyPair: name }, Buffer.from(`${line}\n${keyPem}`))
}

/** Undefined: the certificate was uploaded. */
export function originOf(stored: StoredCertificate, sealer: Sealer): Origin | undefined {
  if (known.has(stored)) return known.get(stored)
  const key = stored.kind === 'key-pair' ? sealer.open({ keyPair: stored.name }, stored.sealedKey) : undefined
  const [line = ''] = Buffer.from(key ?? [])
    .toString()
    .split('\n', 1)
  const origin = line.startsWith(prefix) ? parse(line.slice(prefix.length)) : undefined
  known.set(stored, origin)
  return origin
}

function parse(base64: string): Origin | undefined {
  return (parseJson(Buffer.from(base64, 'base64').toString()) as Origin | null | undefined) ?? undefined
}

const described = new WeakMap<StoredCertificate, IssuedCertificate | undefined>()

/** Undefined: the certificate was uploaded, or there is none. */
export function issuedOf(stored: StoredCertificate | undefined, sealer: Sealer): IssuedCertificate | undefined {
  if (stored?.kind !== 'key-pair') return undefined
  return described.getOrInsertComputed(stored, () => {
    const directory = originOf(stored, sealer)?.directory
    const [leaf] = directory === undefined ? [] : summariesOf(stored.chain)
    if (leaf === undefined) return undefined
    const { dnsNames: hosts, notBeforeEpochMs, notAfterEpochMs } = leaf
    return { name: stored.name, directory, hosts, notBeforeEpochMs, notAfterEpochMs }
  })
}

/** The choice that the proxy makes among these certificates. */
export const standInsAmong = (certificates: readonly StoredCertificate[], sealer: Sealer | undefined): StandIns =>
  new StandIns(() => certificates.flatMap((stored) => (sealer && issuedOf(stored, sealer)) ?? []))

/** The command level from which every node serves stand-ins. */
const standInsLevel = 12

/** The stand-ins that a change can rely on, whichever node holds the VIP. */
export const assuredStandIns = (
  { certificates, level }: { readonly certificates: readonly StoredCertificate[]; readonly level: number },
  sealer: Sealer | undefined,
): StandIns => standInsAmong(level < standInsLevel ? [] : certificates, sealer)
