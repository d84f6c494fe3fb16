/** The kernel's count of retransmitted TCP segments. */
import { readFileSync } from 'node:fs'

/** Since the machine started; 0 where the count cannot be read. */
export function retransmitsTotal(): number {
  try {
    const rows = readFileSync('/proc/net/snmp', 'latin1').split('\n')
    const [names = [], values = []] = rows.filter((row) => row.startsWith('Tcp:')).map((row) => row.split(' '))
    return Number(values[names.indexOf('RetransSegs')] ?? 0)
  } catch {
    return 0
  }
}
