/** An operator declares the other node of a pair lost for good: the log is rewritten, and the heart restarts on it. */
import { getPriority, setPriority } from 'node:os'
import type { LocalNode } from '../failover/local-node.ts'
import type { LinkResult, PairStatus } from '../ipc/link.ts'
import { stderrSink } from '../observe/log-sink.ts'
import type { HeartOptions } from './settings.ts'
import type { Shutdown } from './shutdown.ts'

interface Dependencies {
  readonly node: LocalNode<'log' | 'storage' | 'consensus' | 'stopping'>
  readonly options: HeartOptions
  readonly pair: () => PairStatus | undefined
  readonly shutdown: Pick<Shutdown, 'stop'>
}

export class PairRecovery {
  readonly #deps: Dependencies
  #running = false

  constructor(deps: Dependencies) {
    this.#deps = deps
  }

  /** `command` is the entry for the audit log. */
  async continueAlone(command: Uint8Array): Promise<LinkResult> {
    const { node, options, pair, shutdown } = this.#deps
    // A peer that is back can be removed like any other. Paths tell, because a stream outlives its other end.
    const isBack = () => node.consensus.status().peers.some(({ paths = [] }) => paths.some(({ up }) => up))
    if (this.#running) return { ok: true }
    if (pair()?.state !== 'alone' || node.stopping) return { ok: false, detail: 'this node does not stand alone' }
    if (isBack()) return { ok: false, detail: 'it answers again: try once more when it has followed' }
    if (node.storage.own !== undefined) return { ok: false, detail: 'the storage of this node is stalled or full' }
    const [{ checkRecoverable, recoverAlone }, { becomeHeart }] = await Promise.all([
      import('../../consensus/recovery/recovery.ts'),
      import('./become-heart.ts'),
    ])
    try {
      checkRecoverable(options.directory)
    } catch (error) {
      return { ok: false, detail: (error as Error).message }
    }
    this.#running = true
    // After the response, which the child passes on before it ends.
    setImmediate(() => {
      if (isBack()) {
        this.#running = false
        return node.log('warn', 'the other node was not removed: it answers again')
      }
      void shutdown.stop('an operator removed the other node', async () => {
        await recoverAlone(options.directory, () => [command]).catch((error: Error) => {
          node.log(
            'error',
            `the other node was not removed: ${error.message}. Until it is back this node does not serve: see haechi recover`,
          )
        })
        // The new heart raises its own priority. Threads that V8 starts before that must not inherit this one.
        if (getPriority() < 0) setPriority(0)
        await stderrSink().drain(1000)
        becomeHeart(options)
      })
    })
    return { ok: true }
  }
}
