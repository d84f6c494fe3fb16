/** Three machines become a cluster by their seeds, serve, lose the one that holds the VIP, and get it back. */
import { monotonicMs } from '../../drills/measure/clock.ts'
import type { Case } from '../case.ts'
import { ImageCluster, startBackend } from '../cluster.ts'
import type { MemberName } from '../plan.ts'
import { dilation } from '../../lab/slow-clock.ts'
import { waitFor } from '../../lab/wait.ts'
import { tenures, Watch } from '../watch.ts'

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`

export const failover: Case = {
  name: 'failover',
  about:
    'three machines form a cluster by seeds alone; the holder of the VIP loses its power, and comes back by itself',
  async run({ lab, log }) {
    const beganMs = monotonicMs()
    const since = (): string => seconds(monotonicMs() - beganMs)
    await startBackend()
    const cluster = new ImageCluster(lab)
    await cluster.start()
    const watch = await Watch.begin()
    await watch.answered(900_000)
    log(`${since()}: the VIP answers`)
    const holder = await cluster.whole('node1', 600_000)
    log(`${since()}: all three are members, ${holder} holds the VIP`)
    // A node votes before its data plane has started, and a blackout would include the rest of that start.
    await waitFor(
      'intact redundancy',
      async () => {
        const redundancy = (await cluster.overview('node1')).state?.redundancy
        return redundancy?.state === 'redundant' || JSON.stringify(redundancy ?? null)
      },
      { timeoutMs: 600_000, everyMs: 4000 },
    )
    log(`${since()}: redundancy is intact`)
    await watch.steady(10, 120_000)

    const faultMs = monotonicMs()
    await cluster.machine(holder).cutPower()
    log(`${since()}: ${holder} has lost its power`)
    const successor = await watch.answered(180_000, holder)
    log(`${since()}: ${successor} answers`)
    await watch.steady(10, 60_000)

    await cluster.machine(holder).start()
    await cluster.whole(successor as MemberName, 600_000)
    log(`${since()}: ${holder} is back`)
    await watch.steady(10, 60_000)
    const seen = await watch.end(faultMs)

    if (seen.dual.replies > 0)
      throw new Error(`two machines claimed the VIP at once, for ${seconds(seen.dual.dualMs)}: ${tenures(seen.claims)}`)
    if (seen.blackout === undefined || seen.blackout.open) throw new Error('the service did not come back')
    return `blackout ${seconds(seen.blackout.blackoutMs)} (emulated machines, whose clocks go ${dilation} times slower), never two holders, ${seen.requests.length} requests; ${since()} in all`
  },
}
