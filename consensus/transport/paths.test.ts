import os from 'node:os'
import test from 'ava'
import { Paths } from './paths.ts'

/** Loopback addresses other than 127.0.0.1 can be bound, and so stand in for those of real interfaces. */
function listed(addresses: Readonly<Record<string, string>>): ReturnType<typeof os.networkInterfaces> {
  const info = (address: string): os.NetworkInterfaceInfo[] => [
    { address, cidr: `${address}/24`, family: 'IPv4', internal: false, mac: '02:00:00:00:00:01', netmask: '' },
  ]
  return Object.fromEntries(Object.entries(addresses).map(([name, address]) => [name, info(address)]))
}

test('paths follow an address to a renamed interface or a bridge, and keep their name without carrier', async (t) => {
  const real = os.networkInterfaces
  let interfaces = listed({ eth0: '192.0.2.1', eth1: '127.13.90.1' })
  os.networkInterfaces = () => interfaces
  const ignore = (): void => undefined
  const paths = new Paths({
    main: { host: '192.0.2.1', port: 0 },
    peers: () => ['127.13.90.2'],
    receive: ignore,
    connection: ignore,
    changed: ignore,
    log: ignore,
  })
  t.teardown(() => {
    paths.close()
    os.networkInterfaces = real
  })
  const names = async (): Promise<string[]> => {
    await paths.refresh()
    return [paths.mainName, ...paths.pathsTo(['127.13.90.2'], []).map(({ name }) => name)]
  }
  t.deepEqual(await names(), ['eth0', 'eth1'])
  interfaces = listed({ br0: '192.0.2.1', lan1: '127.13.90.1' })
  t.deepEqual(await names(), ['br0', 'lan1'])
  interfaces = {}
  t.deepEqual(await names(), ['br0', 'lan1'])
})
