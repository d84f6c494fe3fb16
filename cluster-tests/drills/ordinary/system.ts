/** What the drill needs of a load balancer on its lab. Machines are named as the lab's hosts. */
import type { Site } from './sites.ts'

export interface CriticalAlarm {
  /** `condition/object`. */
  readonly key: string
  /** When its cause began, as `monotonicMs`. */
  readonly sinceMs: number
}

export interface System {
  start(sites: readonly Site[]): Promise<void>
  /** Waits until all machines and servers are in service, and returns the holder. Rejects after the timeout. */
  waitWhole(timeoutMs: number): Promise<string>
  /** Signals all processes of a machine. */
  signal(machine: string, name: 'SIGSTOP' | 'SIGCONT' | 'SIGKILL'): void
  /** Starts the services of a machine, as a boot does. */
  launch(machine: string): void
  /** As `systemctl restart`. */
  restart(machine: string): Promise<void>
  /** Makes each sync on all machines take this much longer. */
  delaySyncs(delayMs: number): void
  /** Active and resolved alarms. */
  criticalAlarms(): Promise<CriticalAlarm[]>
}
