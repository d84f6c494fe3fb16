/** The network of the reference datacenter. */
import { randomBytes } from 'node:crypto'
import test from 'ava'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { createLab } from './lab.ts'

const rootTest = skipIf(test.serial, whyNoRoot(), whyNoPrograms('ip', 'nft', 'nstat', 'ping'))

rootTest('the gateways forward both families, and drop spoofed sources', async (t) => {
  const lab = await createLab({ name: `t${randomBytes(4).toString('hex')}`, kind: 'datacenter' })
  t.teardown(() => lab.destroy())
  const node = lab.host('node1')
  for (const [name, own, foreign] of [
    ['client', 'eth0', '78'],
    ['operator', 'eth1', '77'],
  ] as const) {
    const host = lab.host(name)
    const received = async (): Promise<number> => {
      const { stdout } = await host.exec(['nstat', '-asz', 'IcmpInEchos', 'Icmp6InEchos'])
      return [...stdout.matchAll(/Echos +(\d+)/g)].reduce((sum, [, count]) => sum + Number(count), 0)
    }
    for (const [target, spoofed] of [
      [host.address, `10.${foreign}.0.11`],
      [host.plan.address6, `fd${foreign}::11`],
    ] as const) {
      const before = await received()
      t.regex((await node.exec(['ping', '-c1', '-W0.1', '-I', spoofed, target])).stdout, /1 packets transmitted/)
      t.is((await node.exec(['ping', '-c1', '-I', own, target])).code, 0)
      t.is(await received(), before + 1, target)
    }
  }
})
