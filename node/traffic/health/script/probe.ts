/**
 * Script checks: `<checks directory>/NAME ADDRESS PORT`; exit code 0 is healthy. Only names, never paths, and no shell.
 * On timeout the whole process group is killed. Few run at once, because each is a process.
 */
import { join } from 'node:path'
import { healthMessages } from '../../../../messages/en/health.ts'
import { Thread } from '../../../base/threads/thread.ts'
import { isStorageStalled } from '../../../base/threads/storage-flag.ts'
import { fileResponds } from '../../../state/disk-stalls/disk-access.ts'
import type { Attempt, ProbeTarget } from '../probe/target.ts'
import { ended, killGroup, type FromLauncher, type Outcome, type Run } from './run.ts'
import { completesWithin } from '../../../base/disk/deadline.ts'

const atOnce = 8
/** A program whose file cannot be read within this time is on a stalled disk. */
const readLimitMs = 2000
/** The same for the code of the thread that starts programs. */
const startLimitMs = 20_000

const namePattern = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/

export class ScriptProbes {
  readonly #directory: string | undefined
  #running = 0
  /** Started by the first script check. */
  #launcher: Thread<Run, FromLauncher> | undefined
  #started: Promise<void> | undefined
  readonly #attempts = new Map<number, Attempt>()
  #lastId = 0
  readonly #waiting = new Set<(place: boolean) => void>()

  constructor(directory: string | undefined) {
    this.#directory = directory
  }

  /** Waits for a slot. @returns the function that releases it; undefined if `signal` aborts first */
  async turn(signal: AbortSignal): Promise<(() => void) | undefined> {
    if (signal.aborted) return undefined
    if (this.#running < atOnce) this.#running++
    else {
      const given = await new Promise<boolean>((resolve) => {
        const end = (place: boolean): void => {
          this.#waiting.delete(end)
          signal.removeEventListener('abort', abort)
          resolve(place)
        }
        const abort = (): void => end(false)
        this.#waiting.add(end)
        signal.addEventListener('abort', abort, { once: true })
      })
      if (!given) return undefined
    }
    return () => {
      // The slot passes to the longest waiter.
      for (const next of this.#waiting) return next(true)
      this.#running--
    }
  }

  /** Whether the program's disk responds. On a stalled disk, starting it would block and its failure means nothing. */
  async storageResponds(script = ''): Promise<boolean> {
    if (this.#directory === undefined || !namePattern.test(script)) return true
    if (isStorageStalled() || !(await fileResponds(join(this.#directory, script), readLimitMs))) return false
    if (this.#launcher === undefined) this.#started = this.#startLauncher()
    return completesWithin(this.#started!, startLimitMs)
  }

  /** Starts the script, and returns the function that kills it. Call `storageResponds` first. */
  run({ script = '', address, port, timeoutMs }: ProbeTarget, one: Attempt): () => void {
    const directory = this.#directory
    const id = ++this.#lastId
    const cell = new Int32Array(new SharedArrayBuffer(4))
    if (directory === undefined) one.end(false, healthMessages.noChecksDirectory())
    else if (!namePattern.test(script)) one.end(false, healthMessages.invalidScriptName())
    else if (this.#launcher === undefined) endWith(one, noLauncher)
    else {
      this.#attempts.set(id, one)
      this.#launcher.post({ id, directory, script, args: [address, String(port)], process: cell })
      one.setTimeout(() => one.end(false, healthMessages.scriptTimeout({ ms: timeoutMs })), timeoutMs)
    }
    return () => {
      this.#attempts.delete(id)
      const pid = Atomics.exchange(cell, 0, ended)
      if (pid > 0) killGroup(pid)
    }
  }

  /** Resolves when the thread is ready, or has failed. */
  #startLauncher(): Promise<void> {
    return new Promise<void>((resolve) => {
      this.#launcher = new Thread<Run, FromLauncher>(new URL('./launcher.ts', import.meta.url), {
        name: 'health scripts',
        resourceLimits: { maxYoungGenerationSizeMb: 2 },
        onMessage: (message) => {
          if (message === 'ready') return resolve()
          const one = this.#attempts.get(message.id)
          if (one !== undefined) endWith(one, message.outcome)
        },
        onExit: () => {
          this.#launcher = undefined
          for (const one of this.#attempts.values()) endWith(one, noLauncher)
          resolve()
        },
      })
      this.#launcher.worker.unref()
    }).catch(() => undefined)
  }
}

/** A thread that cannot run is a shortage on this node, and says nothing about the member. */
const noLauncher: Outcome = { fault: healthMessages.localShortage({ code: 'EAGAIN' }) }

function endWith(one: Attempt, outcome: Outcome): void {
  const ms = one.elapsedMs()
  if ('fault' in outcome) one.end(false, outcome.fault)
  else if ('signal' in outcome) one.end(false, healthMessages.scriptKilled({ ...outcome, ms }))
  else one.end(outcome.code === 0, healthMessages.scriptExited({ ...outcome, ms }))
}
