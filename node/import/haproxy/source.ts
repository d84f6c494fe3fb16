/** The fixed `source` addresses of a backend and its servers as one SNAT pool. Pure. */
import type { Draft } from '../draft/draft.ts'
import { appliesTo, fixedSource, noteSource } from '../draft/source-address.ts'
import type { Line } from './lines.ts'
import { noteUnsupported, type Server } from './model.ts'

/** @param shared the section's `source` line. @returns undefined unless every server has an address */
export function sourceAddressesOf(
  servers: readonly Server[],
  shared: Line | undefined,
  draft: Draft,
): string[] | undefined {
  const inherited = shared && { line: shared, sourceAddress: fixedSource(shared.words.slice(1)) }
  const uses = servers.flatMap((server) => {
    const own = server.usesClientAddress === undefined ? inherited : server
    return own?.sourceAddress === undefined
      ? []
      : [{ line: own.line, address: own.sourceAddress, member: server.member }]
  })
  const isAll = uses.length === servers.length && uses.every(({ address, member }) => appliesTo(address, member))
  for (const { line } of uses) {
    if (isAll) noteSource(line, draft)
    else noteUnsupported(draft, line, 'source')
  }
  return isAll ? [...new Set(uses.map(({ address }) => address))] : undefined
}
