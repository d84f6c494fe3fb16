/** Tells whether a CPU quota pauses this process, and with it the control process that renews the lease. */
import { cgroupsOf, type Machine } from '../../traffic/proxy/control/machine.ts'

/** The number of periods in which this process's cgroup, or one above it, has used up its quota. */
export function throttledPeriods(machine: Machine): number {
  return cgroupsOf(machine, 'cpu')
    .map((directory) => Number(/^nr_throttled (\d+)$/m.exec(machine.read(`${directory}/cpu.stat`))?.[1] ?? 0))
    .reduce((sum, count) => sum + count, 0)
}
