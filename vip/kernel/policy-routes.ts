/**
 * Encodes the policy routing that delivers marked packets to this host's sockets (rtnetlink(7), linux/fib_rules.h):
 *
 *   ip rule add priority 100 fwmark MARK lookup TABLE
 *   ip route add local ADDRESS dev lo table TABLE
 */
import { RTA } from '../../libc/rtnetlink.ts'
import { attribute } from './syscalls.ts'

/** The index of `lo` in every network namespace (LOOPBACK_IFINDEX). */
export const loopbackIndex: number = 1
/** The table in which the kernel keeps the routes of the host's own addresses (RT_TABLE_LOCAL). */
export const localTable: number = 255

const rulePriority = 100
const RTPROT_KERNEL = 2
const RTPROT_STATIC = 4
const RT_SCOPE_HOST = 254
const RTN_LOCAL = 2
const FRA_PRIORITY = 6
const FRA_FWMARK = 10
const FRA_TABLE = 15
const FR_ACT_TO_TBL = 1

function numberAttribute(type: number, value: number): Buffer {
  const payload = Buffer.alloc(4)
  payload.writeUInt32LE(value)
  return attribute(type, payload)
}

/** The body of a request for the route. @param address left out: all addresses of the family */
export function localRoute(family: number, table: number, address?: Buffer): Buffer {
  const protocol = table === localTable ? RTPROT_KERNEL : RTPROT_STATIC
  return Buffer.concat([
    Buffer.of(family, 8 * (address?.length ?? 0), 0, 0, 0, protocol, RT_SCOPE_HOST, RTN_LOCAL, 0, 0, 0, 0),
    numberAttribute(RTA.TABLE, table),
    numberAttribute(RTA.OIF, loopbackIndex),
    ...(address === undefined ? [] : [attribute(RTA.DST, address)]),
  ])
}

/** The body of a request for the rule. */
export function markRule(family: number, mark: number, table: number): Buffer {
  return Buffer.concat([
    Buffer.of(family, 0, 0, 0, 0, 0, 0, FR_ACT_TO_TBL, 0, 0, 0, 0),
    numberAttribute(FRA_PRIORITY, rulePriority),
    numberAttribute(FRA_FWMARK, mark),
    numberAttribute(FRA_TABLE, table),
  ])
}
