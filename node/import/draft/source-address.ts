/** HAProxy's `source ADDRESS` and nginx's `proxy_bind ADDRESS` as a pool's `sourceAddresses`. Pure. */
import { importsMessages } from '../../../messages/en/imports.ts'
import { familyOf, kindOf } from '../../config/values/address.ts'
import { isUnixAddress } from '../../config/values/unix-address.ts'
import { addressOf, type Draft, type Part, type Source } from './draft.ts'

/** undefined: the arguments are more than one fixed address, such as a port, a variable or an option. */
export function fixedSource(args: readonly string[]): string | undefined {
  const address = args.length === 1 ? addressOf(args[0]!.replace(/^([\d.]+):0$/, '$1')) : undefined
  return address !== undefined && ['unicast', 'loopback'].includes(kindOf(address)) ? address : undefined
}

/** Whether a source address can apply to a member: not to a Unix socket, or to the other IP version. */
export function appliesTo(source: string, { address }: Part): boolean {
  return !isUnixAddress(String(address)) && familyOf(addressOf(String(address)) ?? source) === familyOf(source)
}

export function noteSource(line: Source, draft: Draft): void {
  draft.note('differs', line, importsMessages.sourceAddress())
}
