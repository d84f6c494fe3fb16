/**
 * The table `inet haechi-direct`. The program ends with its process, but the VIP stays open until the lease ends. The
 * kernel has no socket for a direct flow and would reset it then. This table outlives the process and drops instead.
 */
import { tableExists } from '../../../../vip/fence/exists.ts'
import type { Log } from '../../../observe/node-log/log.ts'
import { commit } from '../nat/kernel.ts'
import type { Endpoint } from './program/types.ts'

const table = 'haechi-direct'
const removeTable = `add table inet ${table}\ndelete table inet ${table}\n`

function scriptOf(endpoints: readonly Endpoint[]): string {
  if (endpoints.length === 0) return removeTable
  const rules = endpoints.map(({ address, protocol, firstPort, lastPort }) => {
    const ports = firstPort === lastPort ? firstPort : `${firstPort}-${lastPort}`
    return `${address.includes(':') ? 'ip6' : 'ip'} daddr ${address} ${protocol} dport ${ports} drop`
  })
  return `${removeTable}table inet ${table} {
comment "Managed by Haechi. Leave this table out of saved rulesets."
chain input {
type filter hook input priority -10; policy accept;
iif lo accept
${rules.join('\n')}
}
}
`
}

export class ResetGuard {
  readonly #log: Log
  #script: string | undefined
  #hasFailed = false
  #queue: Promise<void> = Promise.resolve()

  constructor(log: Log) {
    this.#log = log
  }

  /** Guards exactly these endpoints. Restores a removed table, and removes one left by an earlier process. */
  update(endpoints: readonly Endpoint[]): Promise<void> {
    return (this.#queue = this.#queue.then(() => this.#write(endpoints)))
  }

  async #write(endpoints: readonly Endpoint[]): Promise<void> {
    const script = scriptOf(endpoints)
    if (script === this.#script && (endpoints.length === 0 || this.#hasFailed || tableExists('inet', table))) return
    this.#script = script
    const error = endpoints.length === 0 && !tableExists('inet', table) ? undefined : await commit(script)
    this.#hasFailed = error !== undefined
    if (error !== undefined) this.#log('warn', `the table ${table} could not be written: ${error.text}`)
  }
}
