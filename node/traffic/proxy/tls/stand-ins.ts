/**
 * A certificate belongs to its host names. While a host waits for its ACME order, as after its site was renamed, split
 * or joined, any valid certificate that the same CA has issued to the cluster for that host stands in.
 */
import type { Order } from '../../../config/schema/acme-orders.ts'
import { certificateCovers, wildcardOf } from '../../../config/values/host-patterns.ts'
import { isValidAt } from './certificate-choice.ts'
import type { SharedKeyPair } from './shared-material.ts'

export type IssuedCertificate = Pick<
  SharedKeyPair,
  'name' | 'directory' | 'hosts' | 'notBeforeEpochMs' | 'notAfterEpochMs'
>

/** Whether a certificate is valid, and has the host. */
export const servesHost = (certificate: IssuedCertificate | undefined, host: string, epochMs: number): boolean =>
  certificate !== undefined && isValidAt(certificate, epochMs) && certificateCovers(new Set(certificate.hosts), host)

export class StandIns {
  readonly #certificates: () => Iterable<IssuedCertificate>
  /** By directory and host: the certificate that lasts longest. */
  #index: Map<string, IssuedCertificate> | undefined

  /** @param certificates called once, if a host needs a stand-in */
  constructor(certificates: () => Iterable<IssuedCertificate> = () => []) {
    this.#certificates = certificates
  }

  /** The name of the certificate for a host of this order. */
  find({ directory }: Order, host: string): string | undefined {
    const index = (this.#index ??= this.#build())
    return (index.get(`${directory} ${host}`) ?? index.get(`${directory} ${wildcardOf(host)}`))?.name
  }

  /** The certificates that a listener needs besides its own. @param isServed whether those serve a host */
  neededFor(orders: readonly Order[], isServed: (host: string) => boolean): string[] {
    const waiting = (order: Order): string[] => order.hosts.filter((host) => !isServed(host))
    return [...new Set(orders.flatMap((order) => waiting(order).flatMap((host) => this.find(order, host) ?? [])))]
  }

  #build(): Map<string, IssuedCertificate> {
    const index = new Map<string, IssuedCertificate>()
    for (const one of this.#certificates()) {
      if (one.directory === undefined || !isValidAt(one, Date.now())) continue
      for (const key of (one.hosts ?? []).map((host) => `${one.directory} ${host}`))
        if (one.notAfterEpochMs > (index.get(key)?.notAfterEpochMs ?? 0)) index.set(key, one)
    }
    return index
  }
}

/** The certificates of a listener, followed by the stand-ins for its orders. */
export function withStandIns(
  names: readonly string[],
  orders: readonly Order[],
  pairs: ReadonlyMap<string, IssuedCertificate>,
): readonly string[] {
  if (orders.length === 0) return names
  const valid = names.flatMap((name) => pairs.get(name) ?? []).filter((pair) => isValidAt(pair, Date.now()))
  const served = new Set(valid.flatMap(({ hosts = [] }) => hosts))
  const needed = new StandIns(() => pairs.values()).neededFor(orders, (host) => certificateCovers(served, host))
  return needed.length === 0 ? names : [...names, ...needed]
}
