/** The memory that 2,000 slow readers cost a proxy, in its process and in the kernel, and what stays after them. */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { startLink, type Link } from '../../lab/internet/link.ts'
import { inside } from '../../../testing/namespaces.ts'
import { must } from '../../lab/network.ts'
import { startProgram } from '../../lab/program.ts'
import { residentBytes } from '../proxy/loads.ts'
import { ports } from './proxies.ts'
import { valuesOf, type Bench, type Figure } from './testbed.ts'

const readers = 2000
const mebibyte = 1024 * 1024
/** Compiled code and grown tables stay, so the memory counts as returned below this share of the growth. */
const keptShare = 0.15

/** In MiB. `resident` and `kept` are the growth of the process. */
interface Usage {
  readonly resident: number
  readonly clients: number
  readonly members: number
  readonly kept: number | undefined
}

/** The receive queues, send queues and reserved pages of the proxy's sockets on a link, in MiB. */
async function socketMemory({ farAddress }: Link): Promise<number> {
  const listing = await must('sockets', ['ss', '-Htnm', 'state', 'established', 'dst', farAddress])
  const sockets = [...listing.matchAll(/skmem:\(r(\d+),.*?,f(\d+),w(\d+)/g)]
  return sockets.flatMap((found) => found.slice(1)).reduce((sum, bytes) => sum + Number(bytes), 0) / mebibyte
}

export async function slowReaders(bench: Bench): Promise<Figure[]> {
  const clientLink = await startLink(bench, { roundTripMs: 100 })
  const memberLink = await startLink(bench, { index: 1, roundTripMs: 0.2, megabits: 10_000 })
  // All namespaces share tcp_mem. The member's queues would exhaust it, and the kernel would then shrink the proxy's.
  await must('member', inside(memberLink.far, ['sysctl', 'net.ipv4.tcp_notsent_lowat=16384']))
  await bench.startMember(memberLink.farAddress, memberLink.far)

  async function measure(port: number, pid: number, isHaechi: boolean): Promise<Usage> {
    // Haechi frees the garbage of its start, which would hide some of the growth.
    if (isHaechi) await sleep(13_000)
    const before = residentBytes(pid)
    const growth = (): number => (residentBytes(pid) - before) / mebibyte
    const args = [join(import.meta.dirname, 'slow-readers-client.ts'), clientLink.nearAddress, `${port}`, `${readers}`]
    const client = startProgram(bench, process.execPath, args, { namespace: clientLink.far })
    await client.until('all clients read', () => client.output().includes('reading'))
    await sleep(15_000)
    const usage = {
      resident: growth(),
      clients: await socketMemory(clientLink),
      members: await socketMemory(memberLink),
    }
    if (client.process.exitCode !== null) throw new Error(client.output())
    await client.stop()
    if (!isHaechi) return { ...usage, kept: undefined }
    for (let seconds = 0; seconds < 60 && growth() > keptShare * usage.resident; seconds += 4) await sleep(4000)
    const kept = growth()
    return { ...usage, resident: usage.resident - Math.min(0, kept), kept }
  }

  const figures: Figure[] = []
  for (const [version, port] of Object.entries({ 'HTTP/1.1': ports.plain, 'HTTP/2': ports.plainToHttp2 })) {
    const results = await bench.eachProxy((name, pid) => measure(port, pid, name === 'haechi' || name === 'baseline'))
    const { haechi, haproxy } = results
    const total = ({ resident, clients, members }: Usage): number => resident + clients + members
    const part = (title: string, field: keyof Usage): Figure => ({
      title: `  ${title}`,
      unit: 'MiB',
      values: valuesOf(results, (usage) => usage[field]),
    })
    figures.push(
      {
        title: `${readers} slow readers, ${version} member`,
        unit: 'MiB',
        values: valuesOf(results, total),
        goal: haechi && haproxy && { text: 'at most HAProxy', isMet: total(haechi) <= total(haproxy) },
      },
      part('resident', 'resident'),
      part('client sockets', 'clients'),
      part('member sockets', 'members'),
      {
        ...part('resident within a minute after they left', 'kept'),
        goal: haechi && { text: `at most ${100 * keptShare} %`, isMet: haechi.kept! <= keptShare * haechi.resident },
      },
    )
  }
  return figures
}
