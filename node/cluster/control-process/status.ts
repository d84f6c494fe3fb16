/** Sends the heart's status to the child, and measures the gaps of the heart's event loop for it. */
import { residentBytes } from '../../../libc/last-known.ts'
import type { LocalNode } from '../failover/local-node.ts'
import type { HeartStatus, PairStatus, ServeAloneStatus } from '../../base/ipc/link.ts'
import { droppedLogLines } from '../../observe/node-log/log-sink.ts'
import { LoopDelay } from '../../observe/scrape/loop-delay.ts'
import type { ChildChannel } from './child-channel.ts'
import type { MemberLifecycle } from './lifecycle.ts'

export const statusEveryMs = 250
const sampleEveryMs = 20

interface Dependencies {
  readonly node: LocalNode<'id' | 'storage' | 'consensus' | 'vips'>
  readonly channel: Pick<ChildChannel, 'link'>
  readonly measured: () => Pick<
    HeartStatus,
    'comparison' | 'gateways' | 'cutOff' | 'pairForecast' | 'restartedForWorker' | 'behindIndex' | 'fork'
  >
  readonly lifecycle: Pick<MemberLifecycle, 'pauses' | 'isPause'>
  readonly pair: () => PairStatus | undefined
  readonly serveAlone: () => ServeAloneStatus | undefined
}

export class StatusReporter {
  readonly #deps: Dependencies
  #queued = false
  /** Which child last got the list of VIPs, and the version of that list. */
  #sentVips: { readonly link: unknown; readonly version: number | undefined } | undefined
  readonly #loopDelay = new LoopDelay(sampleEveryMs)

  constructor(deps: Dependencies) {
    this.#deps = deps
  }

  tick(): void {
    this.#loopDelay.tick(performance.now())
  }

  /** All calls in one turn of the event loop yield one message. */
  queue(): void {
    if (this.#queued || this.#deps.channel.link === undefined) return
    this.#queued = true
    setImmediate(() => this.#send())
  }

  #send(): void {
    this.#queued = false
    const { node, channel } = this.#deps
    // A child that does not keep up gets the next status instead.
    if (channel.link?.full !== false) return
    const pair = this.#deps.pair()
    const { version, fenceRemainingMs = 0 } = node.vips?.summary() ?? {}
    const hasSameVips =
      version !== undefined && this.#sentVips?.version === version && this.#sentVips.link === channel.link
    this.#sentVips = { link: channel.link, version }
    const serveAlone = this.#deps.serveAlone()
    const status: HeartStatus = {
      consensus: node.consensus.status(),
      vips: hasSameVips ? [] : (node.vips?.status() ?? []),
      missingRelays: node.vips?.missingRelays(),
      loopGapMs: this.#loopDelay.recentMs,
      wasPaused: this.#deps.lifecycle.isPause(this.#loopDelay.recentMs),
      pauses: this.#deps.lifecycle.pauses(),
      loopGapMaxMs: this.#loopDelay.longestMs,
      residentBytes: residentBytes(),
      ...this.#deps.measured(),
      heartPid: process.pid,
      storage: node.storage.faults(node.id),
      slowDisks: node.storage.slowDisks(node.id),
      storageRewrites: node.storage.rewrites(node.id),
      droppedLogLines: droppedLogLines(),
      ...(pair === undefined ? {} : { pair }),
      ...(serveAlone === undefined ? {} : { serveAlone }),
    }
    channel.link.send({ type: 'status', status, ...(hasSameVips ? { sameVips: { fenceRemainingMs } } : {}) })
  }
}
