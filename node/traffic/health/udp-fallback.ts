/** The default probe of a pool that serves only UDP: a TCP connection or, failing that, a datagram. */
import { setTimeout as sleep } from 'node:timers/promises'
import { healthMessages } from '../../../messages/en/health.ts'
import { coded } from '../../../messages/message.ts'
import type { ProbeResult, ProbeTarget } from './probe/target.ts'

const refusedCode = healthMessages.connectionRefused().code
const sentCode = healthMessages.datagramSent().code

/** Both parts together take no longer than the check's timeout, so a dead host is found as soon as by TCP alone. */
export async function probeTcpOrUdp(
  target: ProbeTarget,
  probe: (target: ProbeTarget) => Promise<ProbeResult>,
): Promise<ProbeResult> {
  const halfMs = target.timeoutMs / 2
  const connecting = probe(target)
  const early = await Promise.race([connecting, sleep(halfMs, undefined, { ref: false })])
  if (early?.success === true) return early
  const [tcp, udp] = await Promise.all([connecting, probe({ ...target, type: 'udp', timeoutMs: halfMs })])
  if (tcp.success || tcp.inconclusive) return tcp
  // Silence counts only if the refusal has shown that the host is alive.
  if (udp.detailCoded?.code !== sentCode || tcp.detailCoded?.code === refusedCode) return udp
  return { success: false, durationMs: tcp.durationMs, ...coded('detail', healthMessages.noSignOfLife()) }
}
