/** Internet clients beside the load of a benchmark on loopback. Needs root. */
import { findProgram } from '../../../testing/find-program.ts'
import { protocols } from '../../lab/internet/calls.ts'
import { startClients, whyNoInternetClients, type InternetClients } from '../../lab/internet/clients.ts'
import type { Site } from '../../lab/internet/site.ts'
import { Teardowns } from '../../lab/program.ts'
import { fail } from '../traffic/options.ts'
import type { Product } from '../traffic/products.ts'
import { internetAddress } from './testbed.ts'

/** Restarts this program in a new network namespace, so that the links do not touch the machine's network. */
export function enterOwnNetwork(): void {
  if (process.env['HAECHI_BENCH_NETWORK'] === String(process.pid)) return
  if (whyNoInternetClients() !== '') fail(`--internet ${whyNoInternetClients()}`)
  const script = `ip link set lo up && ip address add ${internetAddress} dev lo && exec "$@"`
  const self = [process.execPath, ...process.execArgv, ...process.argv.slice(1)]
  const env = { ...process.env, HAECHI_BENCH_NETWORK: String(process.pid) }
  process.execve!(findProgram('unshare')!, ['unshare', '--net', 'sh', '-c', script, 'sh', ...self], env)
}

export async function visitProxy({ hasHttp3 }: Product, { authority }: Site): Promise<InternetClients> {
  const owner = new Teardowns()
  const served = protocols.filter((protocol) => hasHttp3 || protocol !== 'HTTP/3')
  const clients = await startClients(owner, { address: internetAddress, authority, protocols: served })
  return { stop: () => clients.stop().finally(() => owner.end()) }
}
