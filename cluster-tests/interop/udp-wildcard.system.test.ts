/** UDP listeners on wildcard addresses, in a network namespace whose addresses come and go. Needs root. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { chooseTransport } from '../../node/traffic/proxy/transport/choose.ts'
import { Hosts, whyNoHosts } from '../../vip/testing/hosts.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { scratchDirectory, startProgram } from './programs.ts'

const impossible = await whyNoHosts()
const main = join(import.meta.dirname, '../../node/cli/main.ts')

const configuration = `haechi: 1
pools: [{name: echo, members: [{name: a, address: 127.0.0.1, port: 9102}], healthCheck: {type: none}}]
listeners:
  - {name: four, address: 0.0.0.0, port: 8304, protocol: udp, pool: echo}
  - {name: six, address: '::', port: 8306, protocol: udp, pool: echo}
`
const member = `const socket = require('node:dgram').createSocket('udp4')
socket.on('message', (data, from) => socket.send(data, from.port, from.address))
socket.bind(9102, '127.0.0.1', () => console.log('ready'))`

/** Sends to each address from one socket for each family, and prints where each reply came from. */
const client = (targets: readonly (readonly [address: string, port: number])[]): string => `
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
const sockets = [createSocket('udp4'), createSocket('udp6')]
sockets[0].bind(() => sockets[0].setBroadcast(true))
const sources = []
for (const [address, port] of ${JSON.stringify(targets)}) {
  const socket = sockets[address.includes(':') ? 1 : 0]
  const sent = Buffer.alloc(sources.length === 0 ? 60000 : 100, address)
  socket.send(sent, port, address)
  const [data, from] = await once(socket, 'message')
  sources.push(data.equals(sent) ? from.address : 'damaged')
}
console.log(sources.join(' '))
process.exit(0)`

for (const transport of ['net', 'io_uring'] as const) {
  const onHosts = skipIf(test.serial, impossible, chooseTransport(transport).reason)
  onHosts(`${transport}: a wildcard listener replies from the address that the client sent to`, async (t) => {
    const hosts = await Hosts.make()
    t.teardown(() => hosts.remove())
    const file = join(scratchDirectory(t), 'haechi.yaml')
    writeFileSync(file, configuration)
    const node = ['netns', 'exec', hosts.namespace('a'), process.execPath]
    const echo = startProgram(t, 'ip', [...node, '--input-type=commonjs', '-e', member])
    const run = [main, 'run', '--config', file, '--workers', '2', '--transport', transport]
    const haechi = startProgram(t, 'ip', [...node, ...run])
    await echo.until('the member listens', () => echo.output().includes('ready'))
    await haechi.until('Haechi listens', () => haechi.output().includes('listener six: udp'))

    // A local address that no interface lists.
    const local = await hosts.script(
      'a',
      client([
        ['127.0.0.50', 8304],
        ['127.0.0.51', 8304],
        ['127.0.0.50', 8306],
      ]),
    )
    t.is(local.trim(), '127.0.0.50 127.0.0.51 127.0.0.50')

    // Added after the start and deprecated, as VIPs are: the kernel would not choose them as a source.
    await hosts.in('a', 'ip', 'address', 'add', '10.77.0.100/32', 'dev', 'eth0', 'preferred_lft', '0')
    for (const address of ['fd77::100/128', 'fe80::100/64']) {
      await hosts.in('a', 'ip', 'address', 'add', address, 'dev', 'eth0', 'nodad', 'preferred_lft', '0')
    }
    const unicast = [
      ['10.77.0.100', 8304],
      ['10.77.0.1', 8304],
      ['10.77.0.100', 8306],
      ['fd77::100', 8306],
      ['fd77::1', 8306],
      ['fe80::100%eth0', 8306],
    ] as const
    const remote = await hosts.script('client', client([...unicast, ['10.77.0.255', 8304], ['10.77.0.255', 8306]]))
    t.deepEqual(remote.trim().split(' '), [...unicast.map(([address]) => address), '10.77.0.1', '10.77.0.1'])
    // SIGTERM would wait for the sessions to time out.
    await haechi.stop('SIGKILL')
  })
}
