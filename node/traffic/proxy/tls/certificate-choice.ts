/** Chooses among the certificates of a listener that have the same name. A valid one wins. */
import type { X509Certificate } from 'node:crypto'
import type { ServerCertificate } from '../transport/transport.ts'
import type { SharedKeyPair } from './shared-material.ts'

type Validity = Pick<SharedKeyPair, 'notBeforeEpochMs' | 'notAfterEpochMs'>

/** A certificate for one name, and the next one in the listener's order. */
interface Candidate<Certificate> {
  readonly certificate: Certificate
  readonly validity: Validity
  next: Candidate<Certificate> | undefined
}

export const isValidAt = ({ notBeforeEpochMs, notAfterEpochMs }: Validity, epochMs: number): boolean =>
  notBeforeEpochMs <= epochMs && epochMs < notAfterEpochMs

interface Assignment {
  readonly host: string
  readonly certificate: string
}

export class CertificatesByName<Certificate = ServerCertificate> {
  readonly #exact = new Map<string, Candidate<Certificate>>()
  readonly #wildcard = new Map<string, Candidate<Certificate>>()
  readonly #assigned: ReadonlyMap<string, readonly Assignment[]>

  /** @param assigned the listener's `certificateByHost` */
  constructor(assigned: readonly Assignment[] = []) {
    this.#assigned = Map.groupBy(assigned, ({ certificate }) => certificate)
  }

  /** @param name the certificate's name in the store */
  add(certificate: Certificate, hosts: readonly string[], validity: Validity, name = ''): void {
    for (const assignment of this.#assigned.get(name) ?? []) {
      const host = assignment.host.toLowerCase()
      if (!hosts.includes(host) && !hosts.includes(`*${afterFirstLabel(host)}`)) continue
      const [map, key] = this.#entryOf(host)
      map.set(key, { certificate, validity, next: map.get(key) })
    }
    for (const host of hosts) {
      const [map, key] = this.#entryOf(host)
      const candidate = { certificate, validity, next: undefined }
      let last = map.get(key)
      while (last?.next !== undefined) last = last.next
      if (last === undefined) map.set(key, candidate)
      else last.next = candidate
    }
  }

  #entryOf(host: string): [Map<string, Candidate<Certificate>>, string] {
    return host.startsWith('*.') ? [this.#wildcard, host.slice(1)] : [this.#exact, host]
  }

  /** Valid before invalid, then an exact name before a wildcard, then the assigned one, then in the listener's order. */
  find(name: string): Certificate | undefined {
    const exact = this.#exact.get(name)
    const valid = firstValid(exact)
    if (valid !== undefined) return valid.certificate
    const wildcard = this.#wildcard.get(afterFirstLabel(name))
    return (firstValid(wildcard) ?? exact ?? wildcard)?.certificate
  }
}

function firstValid<Certificate>(first: Candidate<Certificate> | undefined): Candidate<Certificate> | undefined {
  let candidate = first
  while (candidate !== undefined && !isValidAt(candidate.validity, Date.now())) candidate = candidate.next
  return candidate
}

/** Clients without SNI get the first certificate. While that is invalid, a valid one with all its names comes first. */
export function withValidDefault(
  names: readonly string[],
  pairs: ReadonlyMap<string, SharedKeyPair>,
): readonly string[] {
  const first = pairs.get(names[0] ?? '')
  if (first?.hosts === undefined || isValidAt(first, Date.now())) return names
  const { hosts } = first
  const renewed = names.find((name) => {
    const pair = pairs.get(name)
    if (pair?.hosts === undefined || !isValidAt(pair, Date.now())) return false
    // A certificate for IP addresses has no DNS names.
    return hosts.length === 0 ? pair.hosts.length === 0 : hosts.every((host) => pair.hosts!.includes(host))
  })
  return renewed === undefined ? names : [renewed, ...names.filter((name) => name !== renewed)]
}

/** The DNS names, or the common name if there is no subjectAltName. */
export function namesOf(certificate: X509Certificate): string[] {
  const list = certificate.subjectAltName
  const found =
    list === undefined
      ? [/(?:^|\n)CN=(.*)/.exec(certificate.subject)?.[1] ?? '']
      : [...list.matchAll(/DNS:([^,\s"]+)/g)].map((match) => match[1]!)
  return found.filter((name) => name !== '').map((name) => name.toLowerCase())
}

/** `.example.com` of `www.example.com`: a wildcard stands for one label. */
export function afterFirstLabel(name: string): string {
  const dot = name.indexOf('.')
  return dot < 0 ? '' : name.slice(dot)
}
