/** Plays the events that happen to the servers of one site. */
import { setTimeout as delay } from 'node:timers/promises'
import type { DrawnEvent, EventName } from './draw.ts'
import type { ServerMode } from './records.ts'
import type { Servers } from './servers.ts'
import { serverHosts } from './sites.ts'

/** A reload hits a request only now and then, so the servers reload in turn, this often. */
const reloadEveryMs: number = 1000
/** A rolling restart leaves this time between the two servers, in which default health checks see the first again. */
const restartGapMs: number = 10_000

const first: readonly string[] = serverHosts.slice(0, 1)
const modes: Partial<Record<EventName, readonly [ServerMode, readonly string[]]>> = {
  'database-away': ['broken', serverHosts],
  deployment: ['deploying', serverHosts],
  'polled-url': ['poll-fails', serverHosts],
  'refused-database': ['refusing', first],
  'refused-web': ['refusing', first],
  'broken-server': ['broken', first],
}

export async function playServerEvent(servers: Servers, { name, sites, lengthMs }: DrawnEvent): Promise<void> {
  const site = sites[0]!
  const hold = async (mode: ServerMode, hosts: readonly string[]): Promise<void> => {
    await servers.set(site, mode, hosts)
    await delay(lengthMs)
    await servers.set(site, 'healthy', hosts)
  }
  const mode = modes[name]
  if (mode !== undefined) await hold(...mode)
  else if (name === 'rolling-restart') {
    await hold('stopped', first)
    await delay(restartGapMs)
    await hold('stopped', serverHosts.slice(1))
  } else {
    for (let i = 0; i * reloadEveryMs < lengthMs; i++) {
      servers.reload(site, serverHosts[i % serverHosts.length]!)
      await delay(reloadEveryMs)
    }
  }
}
