/** `npm run bench -- static [--rounds N] [--seconds N]`: CPU per static file of 1 kB and 1 MB, against nginx. */
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { median, verdict } from '../proxy/figures.ts'
import { cpuUs, wrk } from '../proxy/loads.ts'
import { benchmark, killAll } from '../proxy/processes.ts'
import { startNginx } from '../../interop/nginx.ts'
import { startHaechi } from '../../lab/standalone.ts'

const port = 21_187
const hosts = { haechi: '127.0.0.45', sendfile: '127.0.0.46', copying: '127.0.0.47' } as const
const sizes = [1000, 1_000_000]
const maxRatio = 1.2
const warmUp = { requests: 200_000, maxSeconds: 8 }

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '5' }, seconds: { type: 'string', default: '1' } },
})
const folder = mkdtempSync(join(tmpdir(), 'haechi-bench-'))
const directory = join(folder, 'www')

/** nginx keeps files open. One server uses sendfile and one does not; the cheaper one counts. */
const http = `open_file_cache max=100; root ${directory}; server { listen ${hosts.copying}:${port}; }`
const nginxOptions = { host: hosts.sendfile, port, http, core: 0 }
const listeners = [{ name: 'web', address: hosts.haechi, port, routes: [{ name: 'files', static: { directory } }] }]

async function usPerRequest(pid: number, host: string, bytes: number): Promise<number> {
  const before = cpuUs(pid)
  const load = await wrk(`http://${host}:${port}/${bytes}`, Number(values.seconds))
  const after = cpuUs(pid)
  if (load.failed > 0) throw new Error(`${load.failed} requests to ${host} failed`)
  return (after.user + after.system - before.user - before.system) / load.done
}

try {
  chmodSync(folder, 0o755)
  mkdirSync(directory)
  for (const bytes of sizes) writeFileSync(join(directory, String(bytes)), Buffer.alloc(bytes, 'x'))
  const nginx = (await startNginx(benchmark, 'sendfile on; tcp_nopush on;', nginxOptions)).process.pid!
  const haechi = (await startHaechi(benchmark, { listeners }, { core: 0 })).process.pid!
  for (let done = 0, second = 0; done < warmUp.requests && second < warmUp.maxSeconds; second++)
    done += (await wrk(`http://${hosts.haechi}:${port}/${sizes[0]}`, 1)).done
  for (const bytes of sizes) {
    const rounds = { haechi: [] as number[], sendfile: [] as number[], copying: [] as number[] }
    await wrk(`http://${hosts.haechi}:${port}/${bytes}`, 1)
    for (let round = 0; round < Number(values.rounds); round++)
      for (const name of ['haechi', 'sendfile', 'copying'] as const)
        rounds[name].push(await usPerRequest(name === 'haechi' ? haechi : nginx, hosts[name], bytes))
    const [ours, sendfile, copying] = [median(rounds.haechi), median(rounds.sendfile), median(rounds.copying)]
    const ratio = ours / Math.min(sendfile, copying)
    console.log(
      `${bytes} bytes: Haechi ${ours.toFixed(1)} µs, nginx ${sendfile.toFixed(1)} µs with sendfile and ${copying.toFixed(1)} µs without; ${ratio.toFixed(2)} × (at most ${maxRatio}: ${verdict(ratio <= maxRatio)})`,
    )
    if (ratio > maxRatio) process.exitCode = 1
  }
} finally {
  killAll()
  rmSync(folder, { recursive: true, force: true })
}
