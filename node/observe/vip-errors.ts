/** Classifies the VIP errors that have a finding of their own, where a status report is made or received. Pure. */
import { nodeMessages } from '../../messages/en/node.ts'
import type { Parameter } from '../../messages/message.ts'
import type { NodeReport } from './report.ts'

type ReportedVip = NodeReport['vips'][number]

/** `wording` is for nodes that send no codes. They read this release's texts in the same way, so those must keep fitting. */
const kinds = [
  {
    kind: 'foreign-claim',
    messages: [nodeMessages.addressConflict({ mac: '' }), nodeMessages.addressTaken({ mac: '' })],
    wording: /another machine, [0-9a-f:]+, has this address|claims this address, too/,
  },
  {
    kind: 'fence-missing',
    messages: [
      nodeMessages.noNftables({ code: '' }),
      nodeMessages.noNftablesPermission(),
      nodeMessages.noNetworkPermission({ error: '' }),
      nodeMessages.needsNetAdmin(),
      nodeMessages.noVirtualMacHooks(),
      nodeMessages.fenceRefused({ code: '' }),
      nodeMessages.fenceTableInUse({ table: '' }),
      nodeMessages.fenceNotOpened({ code: '' }),
    ],
    wording: /\bfence\b|\bnftables\b|nf_tables|CAP_NET_ADMIN/,
  },
] as const

/** Whether a message or one of its parts has this code. */
export function hasCode(error: Parameter, code: string): boolean {
  if (typeof error !== 'object') return false
  if (!('code' in error)) return error.some((part) => hasCode(part, code))
  return error.code === code || hasCode(Object.values(error.params).flat(), code)
}

export function vipErrorKind({
  error,
  errorCoded,
}: Pick<ReportedVip, 'error' | 'errorCoded'>): ReportedVip['errorKind'] {
  return kinds.find(({ messages, wording }) =>
    errorCoded === undefined ? wording.test(error) : messages.some(({ code }) => hasCode(errorCoded, code)),
  )?.kind
}

export function withErrorKind(vip: ReportedVip): ReportedVip {
  const errorKind = vip.error === '' ? undefined : vipErrorKind(vip)
  return errorKind === undefined ? vip : { errorKind, ...vip }
}

/** Completes the report of an older release. */
export function withErrorKinds(report: NodeReport): NodeReport {
  return report.vips.some(({ error }) => error !== '') ? { ...report, vips: report.vips.map(withErrorKind) } : report
}
