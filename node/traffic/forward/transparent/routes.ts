/**
 * The policy route that delivers marked packets locally, whatever their destination:
 *
 *   ip rule add priority 100 fwmark 0x68000000 lookup 26721
 *   ip route add local default dev lo table 26721
 */
import { AF } from '../../../../libc/sockets.ts'
import { localRoute, markRule } from '../../../../vip/kernel/policy-routes.ts'
import {
  Netlink,
  NETLINK_ROUTE,
  netlinkMessage,
  NLM_F_CREATE,
  NLM_F_EXCL,
  NLM_F_REQUEST,
  refusalsIn,
  SyscallError,
} from '../../../../vip/kernel/syscalls.ts'
import { RTM } from '../../../../libc/rtnetlink.ts'
import { hasKernelFile, readKernelFile } from '../../../base/disk/kernel-files.ts'

/** The packet mark of responses to transparent sockets. */
export const socketMark = 0x6800_0000
const routingTable = 0x6861

const route = (family: number): Buffer => localRoute(family, routingTable)
const rule = (family: number): Buffer => markRule(family, socketMark, routingTable)

function families(): number[] {
  const addresses = '/proc/net/if_inet6'
  return hasKernelFile(addresses) && / lo$/m.test(readKernelFile(addresses)) ? [AF.INET, AF.INET6] : [AF.INET]
}

/** @returns the error codes of the requests that were refused */
function send(flags: number, requests: readonly (readonly [type: number, body: Buffer])[]): string[] {
  let netlink: Netlink | undefined
  try {
    netlink = new Netlink(NETLINK_ROUTE)
    const messages = requests.map(([type, body], i) => netlinkMessage(type, NLM_F_REQUEST | flags, i + 1, body))
    const code = netlink.send(Buffer.concat(messages))
    return code === '' ? [...refusalsIn(netlink.receive())].map((refusal) => refusal.code) : [code]
  } catch (error) {
    if (!(error instanceof SyscallError)) throw error
    return [error.code]
  } finally {
    netlink?.close()
  }
}

/** Adds what is missing. @returns the error code, such as `EPERM`; undefined on success */
export function addPolicyRoute(): string | undefined {
  const requests = families().flatMap((family) => [
    [RTM.NEWROUTE, route(family)] as const,
    [RTM.NEWRULE, rule(family)] as const,
  ])
  return send(NLM_F_CREATE | NLM_F_EXCL, requests).find((code) => code !== 'EEXIST')
}

export function removePolicyRoute(): void {
  send(
    0,
    [AF.INET, AF.INET6].flatMap((family) => [
      [RTM.DELRULE, rule(family)] as const,
      [RTM.DELROUTE, route(family)] as const,
    ]),
  )
}
