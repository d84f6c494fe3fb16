/** When the cluster's certificates are renewed, and which alarms their dates raise. */
import { certificatesMessages } from '../../../messages/en/certificates.ts'
import { coded, type Message } from '../../../messages/message.ts'
import type { Dependency } from '../../observe/dependencies/dependency.ts'
import type { NodeTrouble } from '../../observe/report.ts'
import type { AuthorityView } from './schemas.ts'

const dayMs = 86_400_000
/** Operators have this long to replace their copies of the CA certificate. */
export const renewBeforeMs = 365 * dayMs
const warnBeforeMs = 180 * dayMs
const urgentBeforeMs = 30 * dayMs

const dateOf = (epochMs: number): string => new Date(epochMs).toISOString().slice(0, 10)

/** Why this node must not renew the CA now. `voterClocks`: how far each voter's clock is ahead, if that is known. */
export function renewalObstacle(voterClocks: readonly (number | undefined)[]): Message | undefined {
  const agreeing = voterClocks.filter((aheadMs) => aheadMs !== undefined && Math.abs(aheadMs) <= dayMs)
  return agreeing.length > voterClocks.length / 2 ? undefined : certificatesMessages.renewalNeedsClocks()
}

/** The members whose date is before the CA's first day. They are reported even if most clocks agree with them. */
export function resetClocks({ nodes, notBeforeEpochMs }: AuthorityView, nowEpochMs: number): AuthorityView['nodes'] {
  return nodes.filter(({ clockAheadMs }) => clockAheadMs !== null && nowEpochMs + clockAheadMs < notBeforeEpochMs)
}

/** The dates for the register. `authorityTroubles` warns about them. */
export function authorityDeadlines({ notAfterEpochMs, replacedNotAfterEpochMs, nodes }: AuthorityView): Dependency[] {
  const entry = (name: string, endEpochMs: number | null, renewsItself: boolean): Dependency[] => {
    if (endEpochMs === null) return []
    const renewalDueEpochMs = renewsItself ? endEpochMs - renewBeforeMs : undefined
    return [{ kind: 'cluster-certificate', name, deadline: { endEpochMs, renewalDueEpochMs, silence: 'own-finding' } }]
  }
  return [
    ...entry('ca', notAfterEpochMs, true),
    ...entry('previous-ca', replacedNotAfterEpochMs, false),
    ...nodes.flatMap((node) => entry(`node:${node.id}`, node.notAfterEpochMs, true)),
  ]
}

/** `obstacle`: the result of `renewalObstacle`. */
export function authorityTroubles(
  view: AuthorityView,
  obstacle: Message | undefined,
  nowEpochMs: number,
): NodeTrouble[] {
  const troubles: NodeTrouble[] = []
  const add = (
    severity: NodeTrouble['severity'],
    condition: NodeTrouble['condition'],
    object: string,
    detail: Message,
  ): void => void troubles.push({ condition, object, severity, ...coded('detail', detail) })
  // Expiry follows the median clock, so that one wrong date raises only `clock-off`.
  const offsets = view.nodes.flatMap(({ clockAheadMs }) => clockAheadMs ?? []).toSorted((a, b) => a - b)
  const medianEpochMs = nowEpochMs + (offsets[Math.floor((offsets.length - 1) / 2)] ?? 0)
  const checkExpiry = (object: string, notAfterEpochMs: number, cause: Message): void => {
    const leftMs = notAfterEpochMs - medianEpochMs
    if (leftMs > warnBeforeMs) return
    const detail = certificatesMessages.clusterExpiry({ date: dateOf(notAfterEpochMs), cause })
    const condition = leftMs > 0 ? 'certificate-expiring' : 'certificate-expired'
    add(leftMs > urgentBeforeMs ? 'warning' : 'critical', condition, object, detail)
  }
  for (const { id, clockAheadMs } of resetClocks(view, nowEpochMs)) {
    const dates = { date: dateOf(nowEpochMs + clockAheadMs!), start: dateOf(view.notBeforeEpochMs) }
    add('warning', 'clock-off', id, certificatesMessages.clockBeforeAuthority({ node: id, ...dates }))
  }
  checkExpiry('cluster:ca', view.notAfterEpochMs, obstacle ?? certificatesMessages.renewalOverdue())
  for (const { id, state, notAfterEpochMs } of view.nodes)
    if (state === 'pending')
      checkExpiry(`cluster:node:${id}`, notAfterEpochMs!, certificatesMessages.renewalNotInstalled({ node: id }))
  const replaced = view.replacedNotAfterEpochMs
  if (replaced !== null && replaced - medianEpochMs <= urgentBeforeMs) {
    const detail = certificatesMessages.clusterExpiry({
      date: dateOf(replaced),
      cause: certificatesMessages.replaceCopies(),
    })
    add('warning', 'certificate-expiring', 'cluster:previous-ca', detail)
  }
  return troubles
}
