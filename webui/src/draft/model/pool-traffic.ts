/** Which traffic a pool gets, so that its page leaves out what concerns only HTTP. Pure. */
import type { ExpandedDocument } from '../../../../node/api/contract/types.ts'
import { poolsOfRoute } from './operations.ts'

/** Whether the pool is in use, and only by listeners that forward connections or datagrams. */
export function getsNoHttp(document: ExpandedDocument | undefined, name: string): boolean {
  const users = (document?.listeners ?? []).filter(
    ({ pool, routes }) => pool === name || routes.some((route) => poolsOfRoute(route).includes(name)),
  )
  return users.length > 0 && users.every(({ protocol }) => protocol !== 'http' && protocol !== 'https')
}
