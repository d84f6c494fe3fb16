/**
 * Sends systemd readiness and watchdog messages (sd_notify(3)). When they stop, systemd kills and restarts the heart
 * (`WatchdogSec=`). Not loaded without systemd. A message is one non-blocking system call.
 */
import type { Log } from '../../observe/node-log/log.ts'

/** During a slow start, such as a log repair, the start timeout is repeatedly extended by this much. */
const startExtensionMs = 60_000
const startExtensionEveryMs = 10_000
/** The time that a restarting heart gets to become ready. To systemd it is still the same process. */
const restartMs = 300_000

export interface Supervision {
  /** Reports the end of the start (`restart-rules.ts`), then sends watchdog messages whenever `works` returns true. */
  ready(works: () => boolean): void
  /** The process is about to be replaced by its successor. */
  restarting(): void
  stopping(): void
  /** The stop needs up to `ms` more, whatever `TimeoutStopSec=` says. `systemctl status` shows `status`. */
  extendStop(ms: number, status: string): void
}

/** systemd's environment variables. Child processes must not inherit them, or they could notify for this one. */
export const supervisionVariables = ['NOTIFY_SOCKET', 'WATCHDOG_USEC', 'WATCHDOG_PID'] as const

const unsupervised: Supervision = {
  ready: () => undefined,
  restarting: () => undefined,
  stopping: () => undefined,
  extendStop: () => undefined,
}

export async function supervise(log: Log, environment: NodeJS.ProcessEnv = process.env): Promise<Supervision> {
  const { NOTIFY_SOCKET: path = '', WATCHDOG_USEC: limitUs, WATCHDOG_PID: watched } = environment
  if (path === '') return unsupervised
  const { UnixDatagrams } = await import('../../../vip/kernel/syscalls.ts')
  const socket = new UnixDatagrams(path)
  let deaf = false
  const tell = (text: string): void => {
    const code = socket.send(text)
    // Log the failure once, not for each message.
    if (code !== '' && !deaf) log('warn', `systemd cannot be notified: ${code}`, { socket: path })
    deaf = code !== ''
  }
  const extend = (): void => tell(`EXTEND_TIMEOUT_USEC=${startExtensionMs * 1000}`)
  extend()
  let timer = setInterval(extend, startExtensionEveryMs).unref()
  const limitMs = watched === undefined || watched === String(process.pid) ? Number(limitUs ?? 0) / 1000 : 0
  return {
    ready: (works) => {
      clearInterval(timer)
      tell('READY=1')
      if (!(limitMs > 0)) return
      tell(`WATCHDOG_USEC=${limitUs}`)
      // Notify four times per watchdog period, so that one late or lost message does not get the node killed.
      timer = setInterval(() => works() && tell('WATCHDOG=1'), limitMs / 4).unref()
    },
    restarting: () => {
      if (limitMs > 0) tell(`WATCHDOG_USEC=${restartMs * 1000}`)
    },
    stopping: () => tell('STOPPING=1'),
    extendStop: (ms, status) => tell(`EXTEND_TIMEOUT_USEC=${ms * 1000}\nSTATUS=${status}`),
  }
}
