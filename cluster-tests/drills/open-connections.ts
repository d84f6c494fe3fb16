/** Proxied TCP connections to both VIPs that stay open during a drill (`connections` in a scenario file). */
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import type { ConfigView } from '../../node/api/contract/types.ts'
import { seedDocument } from '../lab/cluster.ts'
import type { Lab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import type { Drill } from './drills.ts'

const port = 9001

/** A document of the lab with a `tcp` listener on each VIP. */
export function tcpDocument(lab: Lab, document = seedDocument(lab)): Record<string, unknown> {
  const added = ['front', 'front6'].map((vip) => ({ name: `tcp-${vip}`, vip, port, protocol: 'tcp', pool: 'web' }))
  return { ...document, listeners: [...(document.listeners as object[]), ...added] }
}

export interface OpenConnections {
  /** Sends a request on each connection. Resolves with one text for each that is broken. */
  broken(): Promise<string[]>
  close(): void
}

/** Opens `count` connections to each VIP of `tcpDocument`; `busy` of them send requests all the time. */
export function openConnections(lab: Lab, count: number, busy: number): Promise<OpenConnections> {
  const program = fileURLToPath(new URL('measure/open-connections-client.ts', import.meta.url))
  const argv = [process.execPath, program, ...[port, count, busy].map(String), lab.plan.vip, lab.plan.vip6]
  return waitFor(
    'the connections',
    async () => {
      const child = lab.host('client').spawn(argv, { stdio: ['pipe', 'pipe', 'inherit'] })
      const input = child.stdin!.on('error', () => undefined)
      const lines = createInterface({ input: child.stdout! })[Symbol.asyncIterator]()
      const first = String((await lines.next()).value)
      if (first !== 'ready') {
        input.end()
        return first
      }
      const broken = async (): Promise<string[]> => {
        input.write('\n')
        return (JSON.parse(String((await lines.next()).value)) as string[]).filter((failure) => failure !== '')
      }
      return { broken, close: () => void input.end() }
    },
    { timeoutMs: 30_000, everyMs: 200 },
  )
}

/** The drill with `count` open connections to each VIP, half of them idle. A run fails when one of them breaks. */
export function withOpenConnections(drill: Drill, count: number): Drill {
  let open: OpenConnections | undefined
  return {
    ...drill,
    what: `${drill.what}, with ${count} open TCP connections each over IPv4 and IPv6, none of which may break`,
    async prepare({ lab, holder }) {
      const { document } = await holder.get<ConfigView>('/config')
      if (!document.listeners.some((listener) => listener.port === port))
        await lab.cluster.apply(tcpDocument(lab, { ...document }), holder, 'drill: open connections')
      open?.close()
      open = await openConnections(lab, count, Math.floor(count / 2))
    },
    async mend(context) {
      const broken = await open!.broken()
      open!.close()
      await drill.mend?.(context)
      if (broken.length > 0) throw new Error(`${broken.length} of ${2 * count} open connections broke: ${broken[0]}`)
    },
  }
}
