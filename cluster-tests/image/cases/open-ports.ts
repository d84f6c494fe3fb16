/**
 * Which ports answer from outside: those that docs/reference/appliance-security.md lists, and no others. The same for what runs as root.
 */
import { readFileSync } from 'node:fs'
import type { Case } from '../case.ts'
import { ImageCluster, startBackend } from '../cluster.ts'
import { addressOf, ports } from '../plan.ts'
import { scan } from '../port-scan.ts'
import { Shell } from '../shell.ts'
import { Watch } from '../watch.ts'

/** What a node with one listener has open. */
const documented = [`${ports.listener}/tcp`, `${ports.consensus}/tcp`, `${ports.api}/tcp`]

/** As docs/reference/appliance-security.md says below its table. */
const systemdItself = ['init', 'systemd-journald', 'systemd-udevd', 'systemd-logind']

/** Units that have a process of root now, such as `haechi-shell@`. Threads of the kernel are in none. */
async function unitsOfRoot(shell: Shell): Promise<string[]> {
  const groups = await shell.run(
    `grep -ls '^Uid:.0' /proc/[0-9]*/status | sed s/status/cgroup/ | xargs grep -hs . | sort -u`,
  )
  const units = [...new Set([...groups.matchAll(/\/([\w-]+@?)\w*\.(?:service|scope)/g)].map(([, unit]) => unit!))]
  if (!units.includes('init')) throw new Error(`no list of processes: ${groups}`)
  return units
}

export const openPortsCase: Case = {
  name: 'open-ports',
  about:
    'a scan from outside finds only the ports that docs/reference/appliance-security.md lists, and only what it names runs as root',
  async run({ lab, log }) {
    await startBackend()
    const cluster = new ImageCluster(lab)
    await cluster.start(['node1'])
    const watch = await Watch.begin()
    await watch.answered(600_000)
    await watch.end(0)
    // The VIP answers before the console does.
    await cluster.administrator()
    // The VIP is the same machine, and has the listener; its own address must not have it.
    const found: string[] = []
    for (const host of ['node1', 'vip'] as const) {
      log(`scanning all TCP ports of ${host}`)
      const tcp = await scan(addressOf(host), '-sS', '-p-', '--min-rate', '1000')
      log(`scanning UDP ports of ${host}`)
      const udp = await scan(addressOf(host), '-sU', '--top-ports', '200')
      found.push(...tcp, ...udp)
      log(`${host}: ${[...tcp, ...udp].join(', ') || 'nothing open'}`)
    }
    const foreign = found.filter((port) => !documented.includes(port))
    if (foreign.length > 0) throw new Error(`open, but not documented: ${foreign.join(', ')}`)
    const missing = documented.filter((port) => !found.includes(port))
    if (missing.length > 0) throw new Error(`documented, but not open: ${missing.join(', ')}`)
    const ofRoot = await unitsOfRoot(await Shell.open(cluster.machine('node1').serial))
    const page = readFileSync(new URL('../../../docs/reference/appliance-security.md', import.meta.url), 'utf8')
    const unexplained = ofRoot.filter(
      (unit) => !systemdItself.includes(unit) && !page.includes(`| \`${unit}\` | root |`),
    )
    if (unexplained.length > 0)
      throw new Error(
        `runs as root without a reason in docs/reference/appliance-security.md: ${unexplained.join(', ')}`,
      )
    return `open: ${[...new Set(found)].join(', ')}; as root: ${ofRoot.join(', ')}`
  },
}
