/** The kernel's count of retransmitted TCP segments. */
import { readKernelFile } from '../base/disk/kernel-files.ts'

/** Since the machine started; 0 where the count cannot be read. */
export function retransmitsTotal(): number {
  try {
    const rows = readKernelFile('/proc/net/snmp').split('\n')
    const [names = [], values = []] = rows.filter((row) => row.startsWith('Tcp:')).map((row) => row.split(' '))
    return Number(values[names.indexOf('RetransSegs')] ?? 0)
  } catch {
    return 0
  }
}
