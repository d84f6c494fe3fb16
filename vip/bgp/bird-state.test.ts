/** Parsing of shortened replies from BIRD 2.0.12. */
import test from 'ava'
import type { BirdNeighbor } from './bird-config.ts'
import { routerStates } from './bird-state.ts'

const neighbor = (name: string, address?: string): BirdNeighbor => ({
  name,
  address,
  interface: undefined,
  remoteAs: 65000,
  password: undefined,
})

const shown = `2002-Name       Proto      Table      State  Since         Info
1002-device1    Device     ---        up     2026-12-17 18:53:59.163  
1006-
1002-vips4      Static     master4    up     2026-12-17 18:53:59.163  
1006-  Channel ipv4
         State:          UP
         Routes:         1 imported, 0 exported, 1 preferred
1002-router_1   BGP        ---        up     2026-12-17 18:54:00.069  Established   
1006-  BGP state:          Established
         Neighbor address: 10.0.0.254
         Neighbor AS:      65000
       Channel ipv4
         State:          UP
         Routes:         0 imported, 1 exported, 0 preferred
1002-router_2   BGP        ---        start  2026-12-17 18:53:59.163  Passive       
1006-  BGP state:          Passive
         Neighbor range:   fe80::/10
1002-router_2_1 BGP        ---        up     2026-12-17 18:54:05.590  Established   
1006-  BGP state:          Established
         Neighbor address: fe80::c44b:8ff:fe62:a5be%eth0
       Channel ipv4
         Routes:         0 imported, 1 exported, 0 preferred
       Channel ipv6
         Routes:         0 imported, 2 exported, 0 preferred
1002-router_3   BGP        ---        start  2026-12-17 18:53:59.163  Connect       Socket: Connection refused
1006-  BGP state:          Connect
         Neighbor address: 10.0.0.253
         Neighbor AS:      65000
         Last error:       Socket: Connection refused
0000 
`
const bfd = `1020-bfd1:
     IP address                Interface  State      Since         Interval  Timeout
     10.0.0.254                eth0       Up         2026-12-17 18:53:59.230    0.050    0.150
     fe80::c44b:8ff:fe62:a5be  eth0       Down       2026-12-17 18:54:05.816    0.050    0.150
0000 
`

test('numbered and unnumbered sessions are parsed with their routes, BFD state and errors', (t) => {
  t.deepEqual(
    routerStates(
      [neighbor('tor1', '10.0.0.254'), neighbor('leaf'), neighbor('tor2', '10.0.0.253'), neighbor('new', '10.0.0.9')],
      shown,
      bfd,
    ),
    [
      { name: 'tor1', address: '10.0.0.254', state: 'established', bfd: 'up', routes: 1, families: [4], error: '' },
      {
        name: 'leaf',
        address: 'fe80::c44b:8ff:fe62:a5be%eth0',
        state: 'established',
        bfd: 'down',
        routes: 3,
        families: [4, 6],
        error: '',
      },
      {
        name: 'tor2',
        address: '10.0.0.253',
        state: 'connect',
        bfd: 'none',
        routes: 0,
        families: [],
        error: 'Socket: Connection refused',
      },
      { name: 'new', address: '10.0.0.9', state: 'down', bfd: 'none', routes: 0, families: [], error: '' },
    ],
  )
  t.is(routerStates([neighbor('a', '10.0.0.1')], '', '')[0]?.state, 'down')
})

test('a session that exports only IPv4 routes does not count for IPv6', (t) => {
  const neighbors = [neighbor('tor1', '10.0.0.254'), neighbor('leaf')]
  t.deepEqual(routerStates(neighbors, shown.replace('2 exported', '0 exported'), '')[1].families, [4])
})
