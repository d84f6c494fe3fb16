/** Tests the address probe in network namespaces, which needs root. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import anyTest, { type TestFn } from 'ava'
import { Hosts, whyNoHosts } from '../../../../vip/testing/hosts.ts'
import { skipIf } from '../../../../vip/testing/prerequisites.ts'
import { demand } from '../../../../testing/demands.ts'

demand('real-timing')

const test = anyTest as TestFn
const impossible = await whyNoHosts()
const onHosts = skipIf(test.serial, impossible)

onHosts('who has an address is found out, by ARP and by neighbour discovery', async (t) => {
  const hosts = await Hosts.make()
  // Use a script file, because the probe's thread would inherit `--eval`.
  const directory = mkdtempSync(join(tmpdir(), 'haechi-claimant-'))
  const program = join(directory, 'ask.mjs')
  writeFileSync(
    program,
    `
    import { claimant } from ${JSON.stringify(new URL('./address-probe.ts', import.meta.url).href)}
    console.log(JSON.stringify(await claimant(process.argv[2], 'eth0')))`,
  )
  t.teardown(async () => {
    rmSync(directory, { recursive: true, force: true })
    await hosts.remove()
  })
  const ask = async (address: string) =>
    JSON.parse(
      (await hosts.in('a', process.execPath, '--disable-warning=ExperimentalWarning', program, address)).output,
    ) as unknown
  const mac = await hosts.mac('client')
  for (const [taken, free] of [
    ['10.77.0.3', '10.77.0.99'],
    ['fd77::3', 'fd77::99'],
  ] as const) {
    t.deepEqual(await ask(taken), { asked: true, mac })
    t.deepEqual(await ask(free), { asked: true, mac: '' })
  }
})
