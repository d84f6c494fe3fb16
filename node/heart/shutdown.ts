/** The orderly stop: hand over, close the fence, wait for drains, then stop consensus, the VIPs and the child. */
import { drainText, waitForDrains } from '../failover/draining.ts'
import type { LocalNode } from '../failover/local-node.ts'
import { childStopMs, type ChildSupervisor } from './child-supervisor.ts'
import type { Supervision } from './systemd.ts'

interface Dependencies {
  readonly node: LocalNode<'log' | 'consensus' | 'vips' | 'groups' | 'stopping'>
  readonly systemd: Supervision
  readonly child: Pick<ChildSupervisor, 'cancelRestart' | 'stop'>
  readonly peers: { readyPeer(): string | undefined }
  readonly own: { announce(): void }
  readonly drain: { finishRequests(): Promise<void> }
}

export class Shutdown {
  readonly #deps: Dependencies
  #requested = false

  constructor(deps: Dependencies) {
    this.#deps = deps
  }

  watchSignals(): void {
    for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => void this.stop(signal))
    process.on('SIGHUP', () => undefined)
  }

  /** Stops when standard input ends, also during the repair of a damaged log. */
  watchStarter(): void {
    const stop = (why: string) => () => void this.stop(why)
    process.stdin.on('end', stop('standard input ended')).on('error', stop('standard input failed')).resume()
    // An open standard input must not keep a failed start alive.
    const { stdin } = process as { readonly stdin: { unref?: () => void } }
    stdin.unref?.()
  }

  /** Ends the process. With `next`, there is no hand-over, and `next` runs last to replace the process. */
  async stop(why: string, next?: () => Promise<void>): Promise<void> {
    const { node, systemd, child, peers, own } = this.#deps
    // A second signal does not wait for the drain.
    if (this.#requested) return node.vips?.endDrains()
    this.#requested = true
    // Groups are released as soon as this node reports that it stops.
    if (next === undefined && node.groups?.divided === true) await this.#deps.drain.finishRequests()
    node.stopping = true
    node.log('info', `stopping (${why})`)
    if (next === undefined) systemd.stopping()
    else systemd.restarting()
    child.cancelRestart()
    // A node that cannot stop cleanly must still stop: the lease then does the rest.
    const limit = setTimeout(() => process.exit(1), childStopMs + 4000).unref()
    own.announce()
    node.groups?.leave()
    const leads = (): boolean => node.consensus?.status().role === 'leader'
    if (next === undefined) {
      // Consensus alone would choose the successor by its log, even if that node cannot serve.
      const to = leads() ? peers.readyPeer() : undefined
      await (to === undefined ? undefined : node.consensus.transfer(to))
    }
    await node.vips?.close()
    // Before consensus stops: it carries the messages that keep the relay up.
    // A node that still leads does not wait, because no other node could serve meanwhile.
    await waitForDrains(
      () => (leads() ? [] : (node.vips?.status() ?? [])),
      (drain) => {
        limit.refresh()
        node.log('info', drainText(drain))
        systemd.extendStop(drain.remainingMs + 2 * childStopMs, drainText(drain))
      },
    )
    await node.consensus?.stop()
    await node.vips?.stop()
    await child.stop()
    node.log('info', 'stopped')
    if (next !== undefined) {
      clearTimeout(limit)
      await next()
    }
    process.exit(0)
  }
}
