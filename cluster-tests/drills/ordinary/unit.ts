/** Plays systemd's part for one node, as `haechi.service` sets it: `Type=notify` and `KillMode=mixed`. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LabNode } from '../../lab/cluster.ts'
import type { Lab } from '../../lab/lab.ts'
import { isAlive, recordTree, signal } from '../../lab/processes.ts'
import { waitFor, waitForStart } from '../../lab/wait.ts'
import type { Checkout } from '../../release/checkout.ts'
import { monotonicMs } from '../measure/clock.ts'

/** `TimeoutStopSec` and `TimeoutStartSec`. */
const stopTimeoutMs: number = 20_000
const startTimeoutMs: number = 900_000

export class Unit {
  readonly #node: LabNode
  #isReady: boolean = false
  #stopDeadlineMs: number = 0

  /** From now on, the node runs `checkout` in the unit's environment. */
  constructor(lab: Lab, node: LabNode, checkout: Checkout) {
    this.#node = node
    const socket = join(lab.directory, `${node.name}.notify`)
    const launcher = join(lab.directory, `${node.name}.sh`)
    const script = `#!/bin/sh\nNOTIFY_SOCKET='${socket}' HAECHI_RESTARTS=1 exec '${checkout.node}' "$@"\n`
    writeFileSync(launcher, script, { mode: 0o700 })
    node.checkout = { directory: checkout.directory, node: launcher }
    // Node.js has no Unix datagram sockets.
    const receiver = node.host.spawn(['socat', '-u', `UNIX-RECV:${socket}`, '-'], {
      stdio: ['ignore', 'pipe', 'ignore'],
    })
    receiver.stdout!.on('data', (data: Buffer) => this.#notified(data.toString()))
  }

  /** SIGTERM, the exit, a start and `READY=1`. It waits for nothing else. */
  async restart(): Promise<void> {
    const node = this.#node
    await this.#stop()
    this.#isReady = false
    node.launch()
    const starting = { hasEnded: () => node.hasEnded(), log: () => node.logTail() }
    await waitForStart(`READY=1 of ${node.name}`, starting, () => this.#isReady, { timeoutMs: startTimeoutMs })
  }

  async #stop(): Promise<void> {
    const pid = this.#node.heartPid()
    if (pid === undefined) return
    const tree = recordTree(pid)
    this.#stopDeadlineMs = monotonicMs() + stopTimeoutMs
    signal(pid, 'SIGTERM')
    const isOver = (): boolean => this.#node.hasEnded() || monotonicMs() > this.#stopDeadlineMs
    await waitFor(`the stop of ${this.#node.name}`, isOver, { timeoutMs: startTimeoutMs })
    for (const record of tree.filter(isAlive)) signal(record.pid, 'SIGKILL')
    await waitFor(`the end of ${this.#node.name}`, () => !tree.some(isAlive), { timeoutMs: stopTimeoutMs })
  }

  #notified(text: string): void {
    if (text.includes('READY=1')) this.#isReady = true
    for (const [, us] of text.matchAll(/EXTEND_TIMEOUT_USEC=(\d+)/g))
      this.#stopDeadlineMs = Math.max(this.#stopDeadlineMs, monotonicMs() + Number(us) / 1000)
  }
}
