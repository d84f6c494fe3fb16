/** A `dns` listener has zones to serve, and none of the settings that only the proxy applies. Pure. */
import { gslbMessages } from '../messages/en.ts'
import { rulesMessages } from '../../../../messages/en/rules.ts'
import { isGiven } from '../../../config/schema/base/parts.ts'
import type { ProblemList } from '../../../config/schema/complete.ts'
import { Listener, type ExpandedDocument } from '../../../config/schema/document.ts'

/** Without the fields that other rules refuse for every protocol that does not use them. */
const unused = [
  'accessLog',
  'alarms',
  'drainTimeout',
  'geo',
  'pool',
  'portEnd',
  'rateLimit',
  'requestHeadTimeout',
  'requestId',
  'routes',
  'trace',
  'transparent',
  'tunnelTimeout',
] as const

export function checkDnsListeners({ listeners, gslb }: ExpandedDocument, out: ProblemList): void {
  for (const [index, listener] of listeners.entries()) {
    if (listener.protocol !== 'dns') continue
    const field = `/listeners/${index}`
    const message = rulesMessages.notForProtocol({ protocol: 'dns' })
    for (const name of unused) if (isGiven(Listener, listener, name)) out.add(`${field}/${name}`, message)
    if (listener.proxyProtocol === 'accept') out.add(`${field}/proxyProtocol`, message)
    if ((gslb?.zones.length ?? 0) === 0) out.add(`${field}/protocol`, gslbMessages.needsZones())
  }
}
