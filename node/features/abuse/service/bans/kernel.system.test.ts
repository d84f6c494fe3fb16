/** Bans in a real kernel, in network namespaces of the test. Needs root and nft. */
import test from 'ava'
import { Hosts, whyNoHosts } from '../../../../../vip/testing/hosts.ts'
import { skipIf } from '../../../../../vip/testing/prerequisites.ts'

const onHosts = skipIf(test.serial, await whyNoHosts('nft', 'setpriv'))
const file = (path: string): string => JSON.stringify(new URL(path, import.meta.url).href)

/**
 * Runs a ban service with `steps`, which put their findings into `seen`. The clients are further addresses of the same
 * host.
 */
const scriptOf = (steps: string): string => `
  import { execFileSync } from 'node:child_process'
  import { once } from 'node:events'
  import { connect, createServer } from 'node:net'
  import { setTimeout as sleep } from 'node:timers/promises'
  import { tableExists } from ${file('../../../../../vip/fence/exists.ts')}
  import { validateDocument } from ${file('../../../../config/validate.ts')}
  import { commit } from ${file('../../../../traffic/forward/nat/kernel.ts')}
  import { ServiceChannels } from ${file('../../../../traffic/proxy/control/channels.ts')}
  import { Peers } from ${file('../../../../services/peers.ts')}
  import { BanService } from ${file('service.ts')}
  const seen = { log: [], refusedScripts: 0 }
  const membership = { voters: [{ address: '10.77.0.1:7000', apiAddress: '10.77.0.1:8443' }], learners: [] }
  const bans = new BanService({
    nodeId: 'a', log: (_level, text) => seen.log.push(text), peers: new Peers(),
    channels: new ServiceChannels(0, () => undefined), cluster: { state: () => ({ membership }), isCurrent: () => false },
    nftables: {
      tableExists: (name) => tableExists('inet', name),
      commit: async (script) => { const error = await commit(script); if (error) seen.refusedScripts++; return error },
    },
  })
  const listener = (name, address, port, more) => ({ name, address, port, pool: 'p', ban: {}, ...more })
  const checked = validateDocument({
    haechi: 1, pools: [{ name: 'p', members: [{ name: 'm', address: '10.77.0.3', port: 80 }] }],
    listeners: [
      listener('4', '10.77.0.1', 80, { ban: { exempt: ['10.9.0.0/16', '10.9.1.0/24'] } }),
      listener('six', 'fd77::1', 80, { ban: { exempt: ['fd77::11'] } }),
      listener('any', '0.0.0.0', 90, { portEnd: 91 }),
      listener('any6', '::', 95),
      listener('proxied', '10.77.0.1', 81, { proxyProtocol: 'accept' }),
      listener('api', '0.0.0.0', 8443),
    ],
  })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  bans.configure(checked.document)
  const until = async (isMet) => {
    for (const end = Date.now() + 20000; !(await isMet()); await sleep(20)) {
      if (Date.now() > end) throw new Error('not met: ' + isMet + JSON.stringify(seen))
      bans.everySecond()
    }
  }
  const listeners = async () => (await bans.status()).nodes[0].listeners
  const rules = () => tableExists('inet', 'haechi-bans') ? execFileSync('nft', ['list', 'table', 'inet', 'haechi-bans']).toString() : ''
  const drops = () => [...rules().matchAll(/packets (\\d+)/g)].reduce((sum, match) => sum + Number(match[1]), 0)
  const attempt = async (localAddress, host, port) => {
    const before = drops()
    const socket = connect({ localAddress, host, port })
    await until(() => !socket.connecting || drops() > before)
    const result = socket.connecting ? 'dropped' : 'connected'
    socket.destroy()
    return result
  }
  ${steps}
  console.log(JSON.stringify(seen))
  process.exit(0)`

onHosts('the kernel drops a banned client at its listeners only, until the ban ends or is lifted', async (t) => {
  const hosts = await Hosts.make()
  t.teardown(() => hosts.remove())
  await hosts.in('a', 'ip', 'address', 'add', '10.77.0.10/32', 'dev', 'eth0')
  for (const address of ['fd77::10', 'fd77::11'])
    await hosts.in('a', 'ip', 'address', 'add', address, 'dev', 'eth0', 'nodad')
  const output = await hosts.script(
    'a',
    scriptOf(`
      for (const port of [80, 81, 91, 7000, 8443]) await once(createServer((socket) => socket.on('error', () => {})).listen(port), 'listening')
      await until(async () => (await listeners())[0].enforcement === 'kernel')
      seen.enforcement = (await listeners()).map(({ enforcement }) => enforcement).join()
      bans.set(bans.listeners, '10.77.0.10', 7 * 24 * 3600000)
      bans.set(bans.listeners, 'fd77::/64', 3600000)
      await until(() => rules().includes('fd77:: timeout'))
      seen.byPort = {}
      for (const port of [80, 81, 91, 7000, 8443]) seen.byPort[port] = await attempt('10.77.0.10', '10.77.0.1', port)
      seen.six = [await attempt('fd77::10', 'fd77::1', 80), await attempt('fd77::11', 'fd77::1', 80)]
      execFileSync('nft', ['delete', 'table', 'inet', 'haechi-bans'])
      await until(() => rules().includes('10.77.0.10 timeout'))
      bans.set(['4', 'six', 'any6'], '10.77.0.10', 0)
      bans.set(['any'], '10.77.0.10', 1000)
      await until(() => !rules().includes('10.77.0.10'))
      seen.afterwards = [await attempt('10.77.0.10', '10.77.0.1', 80), await attempt('10.77.0.10', '10.77.0.1', 91)]
      await bans.stop()
      seen.rulesAfterStop = rules()`),
  )
  t.deepEqual(JSON.parse(output), {
    log: [],
    refusedScripts: 0,
    enforcement: 'kernel,kernel,kernel,kernel,proxy,proxy',
    byPort: { 80: 'dropped', 81: 'connected', 91: 'dropped', 7000: 'connected', 8443: 'connected' },
    six: ['dropped', 'connected'],
    afterwards: ['connected', 'connected'],
    rulesAfterStop: '',
  })
})

onHosts('without the privilege, the status says so', async (t) => {
  const hosts = await Hosts.make()
  t.teardown(() => hosts.remove())
  const script = scriptOf(`await until(() => seen.log.length > 0); seen.first = (await listeners())[0]`)
  const unprivileged = ['setpriv', '--bounding-set=-net_admin', process.execPath, '--input-type=module', '-e', script]
  const reason = 'no permission to change nftables: run as root or give CAP_NET_ADMIN'
  t.like(JSON.parse((await hosts.in('a', ...unprivileged)).output), {
    log: [`bans are enforced by the proxy only: ${reason}`],
    first: { enforcement: 'proxy', reason },
  })
})
