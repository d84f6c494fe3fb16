/** Finds the client of a tested request on a listener with `clientAddress`. */
import { inSlices } from '../../../base/slices/slices.ts'
import type { ExpandedDocument, Listener } from '../../../config/schema/document.ts'
import { TrustedProxies } from '../runtime/trusted-proxies.ts'
import { buildAddressSet } from '../shared/address-set.ts'
import { setsOf } from '../guards/address-lists.ts'
import { headOf } from './explain.ts'
import type { RouteQuestion } from './explanation.ts'

interface TestedClient {
  /** Empty: the header is malformed. */
  readonly client: string
  readonly secure?: RouteQuestion['secure']
  /** `trustedOnly` refuses the connection. */
  readonly isRefused: boolean
}

/** @param question its `source` is the address of the connection */
export async function explainClient(
  { accessLists = [] }: ExpandedDocument,
  { clientAddress }: Listener,
  question: RouteQuestion,
): Promise<TestedClient> {
  const { source } = question
  if (clientAddress === undefined) return { client: source, isRefused: false }
  const trusted = [buildAddressSet(clientAddress.trusted)]
  for (const { prefixes } of accessLists.filter(({ name }) => clientAddress.trustedLists.includes(name)))
    trusted.push(...(await inSlices(setsOf(prefixes))))
  const proxies = new TrustedProxies({ ...clientAddress, trusted })
  const head = headOf(question)
  const isTrusted = head !== undefined && proxies.has(source)
  return {
    client: isTrusted ? proxies.clientOf(head, source) : source,
    secure: isTrusted ? proxies.usesHttps(head) : undefined,
    isRefused: clientAddress.trustedOnly && !proxies.has(source),
  }
}
