/**
 * Recognizes the VIP errors that have their own alarm. Older nodes send no error codes, so their text is matched. They
 * match this release's errors in the same way, so the English texts must keep fitting these patterns.
 */
import { nodeMessages } from '../../messages/en/node.ts'
import { textOf, type Parameter } from '../../messages/message.ts'

const foreignClaim = {
  codes: [nodeMessages.addressConflict({ mac: '' }), nodeMessages.addressTaken({ mac: '' })].map(({ code }) => code),
  wording: /another machine, [0-9a-f:]+, has this address|claims this address, too/,
}

const fenceMissing = {
  codes: [
    nodeMessages.noNftables({ code: '' }),
    nodeMessages.noNftablesPermission(),
    nodeMessages.noNetworkPermission({ error: '' }),
    nodeMessages.needsNetAdmin(),
    nodeMessages.noVirtualMacHooks(),
    nodeMessages.fenceRefused({ code: '' }),
    nodeMessages.fenceTableInUse({ table: '' }),
    nodeMessages.fenceNotOpened({ code: '' }),
  ].map(({ code }) => code),
  wording: /\bfence\b|\bnftables\b|nf_tables|CAP_NET_ADMIN/,
}

function matches(error: Parameter, kind: typeof foreignClaim): boolean {
  if (typeof error !== 'object') return kind.wording.test(textOf(error))
  if (!('code' in error)) return error.some((part) => matches(part, kind))
  // A `common.*` message only wraps others, so search its parts. Skip `subject`, which is a user-chosen name.
  if (!error.code.startsWith('common.')) return kind.codes.includes(error.code)
  return Object.entries(error.params).some(([name, part]) => name !== 'subject' && matches(part, kind))
}

/** Whether `error`, or one of the errors joined in it, says that another machine has the address. */
export const isForeignClaim = (error: Parameter): boolean => matches(error, foreignClaim)

/** Whether `error`, or an error nested in it, says that the node cannot set up the nftables rules for its VIPs. */
export const isFenceMissing = (error: Parameter): boolean => matches(error, fenceMissing)
