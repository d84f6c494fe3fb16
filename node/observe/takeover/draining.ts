/** Summarizes connection drains and waits for their end, for the control process and the software updater. */
import { setTimeout as delay } from 'node:timers/promises'
import { nodeMessages } from '../../../messages/en/node.ts'
import type { Message } from '../../../messages/message.ts'
import type { DrainStatus, VipStatus } from '../../../vip/kernel/types.ts'

/** The default of the `failover.drainTimeout` setting. */
export const defaultDrainTimeout = '30s'

const lookEveryMs = 20
const progressEveryMs = 2000

/** Sums the draining connections of all VIPs, with the latest deadline. Undefined if no VIP is draining. */
export function drainOf(vips: readonly VipStatus[]): DrainStatus | undefined {
  const drains = vips.flatMap(({ drain }) => drain ?? [])
  if (drains.length === 0) return undefined
  return {
    connections: drains.reduce((sum, { connections }) => sum + connections, 0),
    remainingMs: Math.max(...drains.map(({ remainingMs }) => remainingMs)),
  }
}

export function drainProgress({ connections, remainingMs }: DrainStatus): Message {
  return nodeMessages.draining({ count: connections, seconds: Math.ceil(remainingMs / 1000) })
}

export function drainText(drain: DrainStatus): string {
  return drainProgress(drain).text
}

/** Resolves when all drains have ended, at their deadlines at the latest. Reports progress every two seconds. */
export async function waitForDrains(
  vips: () => readonly VipStatus[],
  progress: (drain: DrainStatus) => void,
): Promise<void> {
  let reportedMs = -Infinity
  for (let drain = drainOf(vips()); drain !== undefined; drain = drainOf(vips())) {
    if (performance.now() - reportedMs >= progressEveryMs) {
      reportedMs = performance.now()
      progress(drain)
    }
    await delay(lookEveryMs)
  }
}
