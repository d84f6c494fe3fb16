/** The gateway check of a pair's nodes, on real hosts. Needs root. */
import test from 'ava'
import { Hosts, vip, whyNoHosts } from '../testing/hosts.ts'
import { skipIf } from '../testing/prerequisites.ts'

const onHosts = skipIf(test.serial, await whyNoHosts())

onHosts('the check finds the gateways that the survivor would ask, and whether they respond', async (t) => {
  const hosts = await Hosts.make()
  t.teardown(() => hosts.remove())
  const file = (path: string): string => JSON.stringify(new URL(path, import.meta.url).href)
  const check = async (...gateways: string[]) =>
    JSON.parse(
      await hosts.script(
        'a',
        `import { setTimeout as sleep } from 'node:timers/promises'
        import { PairGateways } from ${file('./pair-gateways.ts')}
        const [watch, found] = [new PairGateways(), []]
        for (const gateway of ${JSON.stringify(gateways)}) {
          watch.configure([${JSON.stringify(vip('10.77.0.100'))}], gateway)
          for (let count = 0; count < 6; count++) await sleep(60, watch.check())
          found.push(watch.hasGateway ? watch.responds : 'none')
        }
        console.log(JSON.stringify(found))`,
      ),
    )
  t.deepEqual(await check('', '10.77.0.3', '10.77.0.9', 'fd77::3'), ['none', true, false, true])
  await hosts.in('a', 'ip', 'route', 'add', 'default', 'via', '10.77.0.3')
  t.deepEqual(await check(''), [true])
})
