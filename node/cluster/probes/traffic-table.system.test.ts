/** The traffic that host `a` observes, with `client` as its gateway and `b` as a member and a second gateway. */
import test from 'ava'
import { Hosts, whyNoHosts } from '../../../vip/testing/hosts.ts'
import { skipIf } from '../../../vip/testing/prerequisites.ts'

const onHosts = skipIf(test, await whyNoHosts('nft', 'curl'))

for (const [family, link, far, flags] of [
  ['ip', '10.77.0.', '10.9.0.2', ''],
  ['ip6', 'fd77::', 'fd09::2', 'nodad'],
])
  onHosts(`${family}: only a new handshake with a VIP through the gateway counts, also with NAT or QUIC`, async (t) => {
    const hosts = await Hosts.make()
    t.teardown(() => hosts.remove())
    const script = `
      import { equal } from 'node:assert'
      import { exec, execSync as sh, spawn } from 'node:child_process'
      import { createSocket } from 'node:dgram'
      import { once } from 'node:events'
      import { createServer } from 'node:net'
      import { TrafficTable } from ${JSON.stringify(new URL('./traffic-table.ts', import.meta.url).href)}
      const [own, member, gateway, neighbour, vip] = [1, 2, 3, 4, 100].map((host) => '${link}' + host)
      const onGateway = 'ip netns exec ${hosts.namespace('client')} '
      for (const address of ['${far}', neighbour]) sh(onGateway + 'ip address add ' + address + ' dev eth0 ${flags}')
      sh('ip address add ' + vip + ' dev eth0 ${flags}; ip route add default via ' + gateway)
      sh('sysctl -w net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1')
      sh("nft 'table ${family} n { chain i { type nat hook prerouting priority -100; tcp dport 81 dnat to " + member + "; }; chain o { type nat hook postrouting priority 100; tcp dport 81 snat to " + vip + "; }; }'")
      const serve = "net.createServer((socket) => socket.resume().end()).listen(81, console.log); process.stdin.resume().on('end', process.exit)"
      await once(spawn('ip', ['netns', 'exec', '${hosts.namespace('b')}', process.execPath, '-e', serve]).stdout, 'data')
      createServer((socket) => socket.resume().end()).listen(80)
      createServer((socket) => { restart(); socket.resume().end() }).listen(82)

      const table = new TrafficTable()
      const watches = [member, gateway].flatMap((address) => ['use', 'handshakes'].map((subject) => ({ interface: 'eth0', address, subject, sinceMs: 0 })))
      const restart = () => equal(table.watch(watches, [vip]), true)
      async function eventsOf(from, to, port, seconds = 20) {
        restart()
        const url = 'http://' + (to.includes(':') ? '[' + to + ']' : to) + ':' + port
        await once(exec(onGateway + 'curl -g -m ' + seconds + ' --interface ' + from + ' ' + url), 'exit')
        return events()
      }
      const type = '${family === 'ip' ? 'udp4' : 'udp6'}'
      const echo = createSocket(type, (data, from) => echo.send(data, from.port, from.address)).bind(443, vip)
      /** Sends each packet after the echo of the one before. */
      async function udpEventsOf(...packets) {
        restart()
        const client = "const [type, to, ...packets] = process.argv.slice(1); const next = () => packets.length ? socket.send(Buffer.from(packets.shift(), 'hex'), 443, to) : process.exit(); const socket = dgram.createSocket(type, next).bind(0, '${far}', next)"
        await once(spawn('ip', ['netns', 'exec', '${hosts.namespace('client')}', process.execPath, '-e', client, type, vip, ...packets]), 'exit')
        return events()
      }
      function events() {
        return table.read(0).flatMap(([{ address }, times]) => Object.keys(times).filter((event) => times[event] <= 0).map((event) => address === gateway ? event : address)).join()
      }
      equal(await eventsOf(neighbour, vip, 80), '')
      equal(await eventsOf(gateway, vip, 80), '')
      equal(await eventsOf('${far}', own, 80), 'sent')
      equal(await eventsOf('${far}', vip, 82), 'sent')
      equal(await eventsOf('${far}', vip, 80), 'sent,offered,completed')
      equal(await eventsOf('${far}', vip, 81), 'sent,offered,completed')
      equal(await udpEventsOf('c000000001', 'c000000001'), 'sent,offered')
      equal(await udpEventsOf('c000000001', '4000000000'), 'sent,offered,completed')
      sh(onGateway + "nft 'table inet t { chain c { type filter hook prerouting priority 0; tcp sport 80 drop; }; }'")
      equal(await eventsOf('${far}', vip, 80, 2), 'sent,offered')
      sh('nft list table inet haechi-gateways | unshare --net nft --file -')
      table.watch([], [])
      equal(sh('nft list tables').includes('haechi'), false)
      process.exit()`
    t.deepEqual(await hosts.in('a', process.execPath, '--input-type=module', '-e', script), { code: 0, output: '' })
  })
