/** The certificates that a document orders by ACME, as the rest of the core needs them. Pure. */
import type { ExpandedDocument } from './document.ts'

export interface Order {
  readonly name: string
  /** In lower case. */
  readonly hosts: readonly string[]
  /** Of its CA. */
  readonly directory: string
}

export function ordersOf({ acme }: Pick<ExpandedDocument, 'acme'>): Order[] {
  return (acme?.certificates ?? []).map(({ name, hosts, account }) => ({
    name,
    hosts: hosts.map((host) => host.toLowerCase()),
    directory: acme!.accounts.find((one) => one.name === (account ?? one.name))?.directory ?? '',
  }))
}
