/** `npm run drill -- routers`: runs the cases of `cases.ts` against the cluster, and once against keepalived. */
import { writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import type { DrillNode, DrillSystem } from '../drills/faults.ts'
import { KeepalivedPair, keepalivedVersion } from '../drills/keepalived.ts'
import { checkpoint, killCluster } from '../lab/checkpoint.ts'
import { datacenterDocument, defaultVipCount } from '../lab/datacenter.ts'
import { createLab } from '../lab/lab.ts'
import { setLearning } from '../placement/gateway.ts'
import { bundlePrograms } from '../runner/bundled-programs.ts'
import { giveUpMs, routerCases, runCase, type RouterCase } from './cases.ts'

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '1' },
    vips: { type: 'string', default: String(defaultVipCount) },
    name: { type: 'string', default: 'routers' },
    json: { type: 'string' },
    help: { type: 'boolean', default: false },
  },
})
const [runs, vipCount] = [Number(values.runs), Number(values.vips)]
if (values.help || !(runs >= 1 && vipCount >= 2 && vipCount % 2 === 0)) {
  console.log('usage: npm run drill -- routers [--runs 1] [--vips EVEN_NUMBER] [--name LAB] [--json FILE]')
  process.exit(values.help ? 0 : 2)
}

const document = datacenterDocument(vipCount)
Object.assign(process.env, await bundlePrograms())
const lab = await createLab({ name: values.name, kind: 'datacenter' })
for (const signal of ['SIGINT', 'SIGTERM'])
  process.once(signal, () => void lab.destroy().finally(() => process.exit(130)))
const results: object[] = []

/** Returns whether both address families are within the bound. */
async function measure(label: string, system: DrillSystem<DrillNode>, wanted: RouterCase): Promise<boolean> {
  // The last VIPs are the last to be announced.
  const [ipv4Ms = null, ipv6Ms = null] = await runCase(lab, system, wanted, document.vips.slice(-2))
  const text = (ms: number | null): string => (ms === null ? `not within ${giveUpMs} ms` : `after ${ms} ms`)
  console.log(`${wanted.name}, ${label}: IPv4 serves ${text(ipv4Ms)}, IPv6 ${text(ipv6Ms)}`)
  results.push({ case: wanted.name, system: label, ipv4Ms, ipv6Ms })
  return [ipv4Ms, ipv6Ms].every((ms) => ms !== null && ms <= wanted.boundMs)
}

async function repairNetwork(): Promise<void> {
  for (const { host } of lab.nodes()) await host.linkUp()
  await setLearning(lab, 'short-cache')
}

try {
  await lab.startCluster({ document })
  const boot = await checkpoint(lab)
  for (const wanted of routerCases)
    for (let run = 0; run < runs; run++) {
      await boot()
      if (!(await measure('Haechi', lab, wanted))) process.exitCode = 1
      await killCluster(lab)
      await repairNetwork()
    }
  const version = await keepalivedVersion()
  if (version === undefined) console.log('keepalived is not installed')
  for (const wanted of version === undefined ? [] : routerCases) {
    const pair = new KeepalivedPair(lab, 'haproxy')
    await pair.start(
      1,
      document.vips.slice(1).map(({ address, prefixLength }) => `${address}/${prefixLength}`),
    )
    await measure(`keepalived ${version}`, pair, wanted)
    await pair.end()
    await repairNetwork()
  }
  if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify({ vips: vipCount, results }, null, 2)}\n`)
} finally {
  await lab.destroy()
}
