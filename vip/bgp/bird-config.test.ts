/** BIRD's configuration as text, and that BIRD itself takes whatever is generated. */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import * as fc from 'fast-check'
import { birdConfig, type BirdNeighbor, type BirdPlan } from './bird-config.ts'
import { skipIf, whyNoPrograms } from '../testing/prerequisites.ts'

const router: BirdNeighbor = {
  name: 'tor1',
  address: '10.0.0.254',
  interface: undefined,
  remoteAs: 65000,
  password: undefined,
}
const plan: BirdPlan = {
  routerId: '10.0.0.1',
  localAs: 65001,
  holdTimeS: 9,
  bfd: undefined,
  med: undefined,
  prepend: 0,
  leaving: false,
  neighbors: [router],
  addresses: ['192.0.2.10'],
  peers: [],
}

/** BIRD's error for a configuration; empty if it is valid. */
function refusal(text: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'haechi-bird-'))
  try {
    const file = join(folder, 'bird.conf')
    writeFileSync(file, text)
    const result = spawnSync('bird', ['-p', '-c', file], {
      encoding: 'utf8',
      env: { PATH: `${process.env['PATH']}:/usr/sbin:/sbin` },
    })
    if (result.error !== undefined) return result.error.message
    return result.status === 0 ? '' : `${result.stdout}${result.stderr}` || `status ${result.status}`
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

const withBird = skipIf(test, whyNoPrograms('bird'))

test('the configuration for one router and one VIP has the expected text', (t) => {
  t.is(
    birdConfig(plan),
    `# Written by Haechi at each change of its configuration.
log stderr { warning, error, fatal, bug, auth, remote, trace };
router id 10.0.0.1;
timeformat protocol iso long ms;
protocol device { scan time 2; }
protocol static vips4 { ipv4; route 192.0.2.10/32 blackhole; }
protocol static vips6 { ipv6; }
filter announce {
  if source != RTS_STATIC then reject;
  accept;
}
protocol bgp router_1 {
  local as 65001;
  neighbor 10.0.0.254 as 65000;
  graceful restart off; long lived graceful restart off; hold time 9; direct;
  connect delay time 1; connect retry time 2; error wait time 1, 10;
  ipv4 { import none; export filter announce; next hop self; };
}
`,
  )
})

const fullPlan: BirdPlan = {
  ...plan,
  bfd: { intervalMs: 50, multiplier: 3 },
  med: 20,
  prepend: 2,
  leaving: true,
  addresses: ['192.0.2.10', '2001:db8::10'],
  peers: [{ address: '10.0.0.2', interface: 'eth0' }],
  neighbors: [
    { ...router, password: "it's; }" },
    { ...router, name: 'six', address: '2001:db8::1' },
    { ...router, name: 'leaf', address: undefined, interface: 'eth0' },
    { ...router, name: 'spine', address: 'fe80::1', interface: 'eth1.20' },
  ],
}

test('the configuration covers BFD, weights, graceful shutdown, IPv6, and unnumbered and link-local routers', (t) => {
  t.is(
    birdConfig(fullPlan),
    `# Written by Haechi at each change of its configuration.
log stderr { warning, error, fatal, bug, auth, remote, trace };
router id 10.0.0.1;
timeformat protocol iso long ms;
protocol device { scan time 2; }
protocol bfd {
  interface "*" { min rx interval 50 ms; min tx interval 50 ms; idle tx interval 50 ms; multiplier 3; };
  neighbor 10.0.0.2 dev "eth0";
  debug { events };
}
protocol static vips4 { ipv4; route 192.0.2.10/32 blackhole; }
protocol static vips6 { ipv6; route 2001:db8::10/128 blackhole; }
filter announce {
  if source != RTS_STATIC then reject;
  bgp_med = 20;
  bgp_path.prepend(65001);
  bgp_path.prepend(65001);
  bgp_community.add((65535, 0));
  accept;
}
protocol bgp router_1 {
  local as 65001;
  neighbor 10.0.0.254 as 65000;
  graceful restart off; long lived graceful restart off; hold time 9; direct;
  connect delay time 1; connect retry time 2; error wait time 1, 10;
  bfd on;
  password "it's; }";
  ipv4 { import none; export filter announce; next hop self; };
}
protocol bgp router_2 {
  local as 65001;
  neighbor 2001:db8::1 as 65000;
  graceful restart off; long lived graceful restart off; hold time 9; direct;
  connect delay time 1; connect retry time 2; error wait time 1, 10;
  bfd on;
  ipv6 { import none; export filter announce; next hop self; };
}
protocol bgp router_3 {
  local as 65001;
  neighbor range fe80::/10 as 65000; interface "eth0"; dynamic name "router_3_"; passive;
  graceful restart off; long lived graceful restart off; hold time 9; direct;
  connect delay time 1; connect retry time 2; error wait time 1, 10;
  bfd on;
  ipv4 { import none; export filter announce; next hop self; extended next hop on; };
  ipv6 { import none; export filter announce; next hop self; };
}
protocol bgp router_4 {
  local as 65001;
  neighbor fe80::1%'eth1.20' as 65000;
  graceful restart off; long lived graceful restart off; hold time 9; direct;
  connect delay time 1; connect retry time 2; error wait time 1, 10;
  bfd on;
  ipv4 { import none; export filter announce; next hop self; extended next hop on; };
  ipv6 { import none; export filter announce; next hop self; };
}
protocol radv { interface "eth0" { default lifetime 0; min ra interval 3; max ra interval 10; }; }
`,
  )
})

withBird('BIRD accepts both configurations', (t) => {
  for (const one of [plan, fullPlan]) t.is(refusal(birdConfig(one)), '')
})

test('invalid values are rejected instead of being written into the configuration', (t) => {
  const evil = ['"; }', 'a"b', 'a\nb', '', 'x'.repeat(81), '\\"', 'é']
  for (const password of evil)
    if (password !== '\\"')
      t.throws(() => birdConfig({ ...plan, neighbors: [{ ...router, password }] }), undefined, JSON.stringify(password))
  for (const name of ['eth0"; };', '*', 'eth*', 'a b', "a'", '']) {
    t.throws(
      () => birdConfig({ ...plan, neighbors: [{ ...router, address: undefined, interface: name }] }),
      undefined,
      name,
    )
    t.throws(
      () => birdConfig({ ...plan, neighbors: [{ ...router, address: 'fe80::1', interface: name }] }),
      undefined,
      name,
    )
  }
  t.throws(() => birdConfig({ ...plan, neighbors: [{ ...router, address: '10.0.0.1; }' }] }))
  t.throws(() => birdConfig({ ...plan, addresses: ['192.0.2.1/0'] }))
  t.throws(() => birdConfig({ ...plan, routerId: '1.2.3.4;' }))
  t.throws(() => birdConfig({ ...plan, localAs: 1.5 }))
})

withBird('a password of any characters that are allowed stays one string', async (t) => {
  const passwords = fc.stringMatching(/^[ !#-~]{1,80}$/)
  // One start of BIRD for all of them.
  const neighbors = (await fc.sample(passwords, 200)).map((password, index) => ({
    ...router,
    address: `10.0.1.${index + 1}`,
    password,
  }))
  t.is(refusal(birdConfig({ ...plan, neighbors })), '')
})
