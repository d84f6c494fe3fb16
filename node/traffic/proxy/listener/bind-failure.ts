/** The message for a port that could not be bound. */
import { addressMessages } from '../../../../messages/en/address.ts'
import { about } from '../../../../messages/en/common.ts'
import { proxyMessages } from '../../../../messages/en/proxy.ts'
import type { Message } from '../../../../messages/message.ts'

/** Ports named in a message. */
const maxNamedPorts = 8

/** @param why the code of the system call's error, or `api-port` */
export function explainBindFailure(plan: { readonly address: string }, ports: readonly number[], why: string): Message {
  const host = plan.address.includes(':') ? `[${plan.address}]` : plan.address
  const named = `${host}:${ports.slice(0, maxNamedPorts).join(', ')}`
  const more = ports.length - maxNamedPorts
  const where = more > 0 ? proxyMessages.morePorts({ ports: named, more }) : named
  switch (why) {
    case 'EADDRINUSE':
      return proxyMessages.portInUse({ where, count: ports.length })
    case 'api-port':
      return addressMessages.portOfNode({ where })
    case 'EMFILE':
      return proxyMessages.portsNeedDescriptors({ where })
    case 'EACCES':
      return proxyMessages.portNotPermitted({ where })
    case 'EADDRNOTAVAIL':
      return proxyMessages.addressNotLocal({ address: plan.address })
    default:
      return about(where, why)
  }
}
