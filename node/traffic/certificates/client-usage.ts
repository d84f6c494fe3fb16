/** Whether a pool's client certificate may be used for client authentication (RFC 5280 §4.2.1.12). */
import { X509Certificate } from 'node:crypto'
import { tlsMessages } from '../../../messages/en/tls.ts'
import type { Message } from '../../../messages/message.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'

const clientAuthOid = '1.3.6.1.5.5.7.3.2'

/** A certificate without the extension allows every usage. */
export function lacksClientAuth(chain: string): boolean {
  const usages: readonly string[] | undefined = new X509Certificate(chain).keyUsage
  return usages !== undefined && !usages.includes(clientAuthOid)
}

/** Why members would reject `chain` as the certificate `name`. Undefined: they would not, or no pool presents it. */
export function clientUsageFault(
  { pools }: Pick<ExpandedDocument, 'pools'>,
  name: string,
  chain: string,
): Message | undefined {
  const pool = pools.find(({ tls }) => tls?.certificate === name)
  return pool !== undefined && lacksClientAuth(chain) ? tlsMessages.noClientAuth({ name, pool: pool.name }) : undefined
}
