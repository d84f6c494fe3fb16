/** Whether another machine has an address: asked of the network itself, as the cluster does before it claims one. Needs CAP_NET_RAW. */
import { networkInterfaces } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import { ClaimProbe, mayWatchClaims } from '../../../drills/claim-probe.ts'

/** As long as the cluster asks (`vip/conflict/detection.ts`). Milliseconds. */
const askForMs = 700
const askEveryMs = 150

/** `device`: the interface to ask on. `mac`: of who says that the address is his, or empty. Not `asked`: it could not be. */
export async function claimant(
  address: string,
  device: string,
): Promise<{ readonly asked: boolean; readonly mac: string }> {
  const own = networkInterfaces()[device]?.[0]
  if (own === undefined || !mayWatchClaims()) return { asked: false, mac: '' }
  const probe = new ClaimProbe({ vip: address, interface: device, mac: own.mac, maxSamples: 100, periodMs: askEveryMs })
  try {
    await probe.ready()
    await Promise.race([delay(askForMs), probe.failed])
    const { samples, sent } = await probe.take(true)
    return { asked: sent > 0, mac: samples.find(({ mac }) => mac !== own.mac)?.mac ?? '' }
  } catch {
    return { asked: false, mac: '' }
  }
}
