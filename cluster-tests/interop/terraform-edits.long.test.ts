/** Edits of a Terraform module under traffic: a plan is refused, or one apply converges without a failed request. */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import ava, { type ExecutionContext } from 'ava'
import type { ConfigView } from '../../node/api/contract/types.ts'
import type { Call, Methods } from '../../node/features/terraform/cli/protocol.ts'
import { providerMethods } from '../../node/features/terraform/cli/provider.ts'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import { freePort } from '../../testing/ports.ts'
import { seededRandom } from '../drills/measure/random.ts'
import { fetchOnce, freeBasePort, until } from '../e2e/dev-cluster.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { checkOut, unavailableReason } from '../release/checkout.ts'
import { scratchDirectory, testWith } from './programs.ts'
import {
  initialModule,
  memberName,
  moduleAddress,
  moduleText,
  resource,
  safeEdits,
  serverAddress,
  serverCount,
  unsafeEdits,
  type Module,
} from './terraform-module.ts'
import { attachedWorkspace, tofuProgram } from './terraform.ts'
import { startWebServer } from './web-server.ts'

const test = testWith(tofuProgram)

function assertConverged(t: ExecutionContext, { document }: ConfigView, module: Module): void {
  const { vips, listeners, pools, accessLists = [] } = document
  const { vip, listener, list, sites } = module
  t.deepEqual(
    [...vips, ...listeners, ...accessLists].map(({ name }) => name),
    [vip, listener, list ?? []].flat(),
  )
  t.deepEqual(
    listeners[0]!.routes.map(({ name, pool }) => `${name} ${pool ?? 'denies'}`).toSorted(),
    sites.flatMap(({ deny, route, pool }) => [`${deny} denies`, `${route} ${pool}`]).toSorted(),
  )
  t.deepEqual(
    Object.fromEntries(
      pools.map(({ name, members }) => [name, members.map((one) => `${one.name} ${one.address}`).toSorted()]),
    ),
    Object.fromEntries(
      sites.map((site) => [
        site.pool,
        site.servers.map((one, at) => `${memberName(site, at)} ${serverAddress(one)}`).toSorted(),
      ]),
    ),
  )
}

/** A node with two workers that serves the initial module. */
async function deploy(t: ExecutionContext, provider = providerMethods) {
  t.timeout(900_000)
  const cluster = new LoopbackCluster('127.0.0.1', ['node1'], { basePort: await freeBasePort(), workers: 2 })
  t.teardown(() => cluster.destroy())
  await cluster.create()
  const port = await freePort()
  for (let index = 0; index < serverCount; index++) await startWebServer(t, serverAddress(index), port)
  const tofu = await attachedWorkspace(t, provider({ HAECHI_DIR: join(cluster.directory, 'node1') }))
  const status = (id: string, path: string): Promise<number | string> =>
    fetchOnce(`http://${moduleAddress}:${port}${path}`, { headers: { host: `${id}.test` } }).then(
      (response) => response.status,
      String,
    )
  let served: string[] = []

  /** Only a site that is added or removed may fail requests, and none may serve /admin. */
  async function apply(module: Module, flags = '', isRefused = false): Promise<void> {
    const wanted = module.sites.map(({ id }) => id)
    const faults = new Set<string>()
    const probe = async (id: string): Promise<void> => {
      const [home, admin] = [await status(id, '/'), await status(id, '/admin')]
      const stays = served.includes(id) && wanted.includes(id)
      if (stays ? home !== 200 || admin !== 403 : admin === 200) faults.add(`${id}: / ${home}, /admin ${admin}`)
    }
    const done = new AbortController()
    const traffic = [...new Set([...served, ...wanted])].map(async (id) => {
      while (!done.signal.aborted) await Promise.all([probe(id), sleep(50)])
      await probe(id)
    })
    tofu.write('main.tf', moduleText(module, port))
    const running = isRefused ? tofu.run('plan', 1) : tofu.run(`apply -auto-approve ${flags}`.trim())
    const output = await running.finally(() => done.abort())
    await Promise.all(traffic)
    t.deepEqual([...faults], [])
    if (isRefused) return void t.regex(output, /`moved` block/)
    assertConverged(t, (await cluster.api<ConfigView>('node1', 'GET', '/config')).body, module)
    for (const id of wanted) await until(`${id} is served`, async () => (await status(id, '/')) === 200)
    served = wanted
  }
  const module = initialModule()
  await apply(module)
  return { tofu, apply, module, port }
}

test('objects in use are renamed and replaced in place, a count list shifts, and hard effects fail a plan', async (t) => {
  const { tofu, apply, module, port } = await deploy(t)
  await tofu.run('taint haechi_route.b-deny')
  await apply(module, '-replace=haechi_route.a-deny -replace=haechi_listener.it')
  module.vip = module.listener = module.sites[0]!.pool = 'renamed'
  await apply(module)
  for (const { servers } of module.sites) servers.shift()
  await apply(module, '-parallelism=1')
  // The next apply finds the members, although their states name the former pool.
  module.sites[1]!.pool = 'partial'
  await apply(module, '-target=haechi_pool.b')
  const { pem, key } = await makeCertificate('a.test', { names: ['a.test'] })
  tofu.write('pair.pem', `${pem}\n${String(key.export({ type: 'pkcs8', format: 'pem' }))}`)
  tofu.write('certificate.tf', resource('certificate', 'it', 'name = "it"', 'certificate = file("pair.pem")'))
  await apply(module)

  module.sites[1]!.servers = []
  const route = ['listener = haechi_listener.it.name']
  const harmful = [
    moduleText(module, port),
    resource(
      'route',
      'late',
      ...route,
      'name = "late"',
      'hosts = ["a.test"]',
      'paths = ["/private"]',
      'after = ["a"]',
      'respond = { status = 403 }',
    ),
    resource('pool', 'empty', 'name = "empty"'),
    resource(
      'listener',
      'tls',
      'name = "tls"',
      'vip = haechi_vip.it.name',
      'port = 18443',
      'protocol = "https"',
      'tls = { certificates = ["it"] }',
      'routes = [{ name = "bare", hosts = ["bare.test"], pool = haechi_pool.empty.name }]',
    ),
    resource('vip', 'lost', 'name = "lost"', 'address = "203.0.113.64"', 'prefix_length = 24'),
  ]
  tofu.write('main.tf', harmful.join(''))
  const errors = (await tofu.run('plan', 1)).match(/Error: Hard effect.*/g)?.join('\n') ?? ''
  for (const object of [/late/, /partial/]) t.regex(errors, object)
})

const unavailable = unavailableReason('0.3.0')
const releaseTest = unavailable === undefined ? test : ava.serial.skip
releaseTest(`a state of 0.3.0 has an empty plan, and can be edited ${unavailable ?? ''}`.trim(), async (t) => {
  t.timeout(900_000)
  const { directory } = checkOut('0.3.0', join(scratchDirectory(t), 'release'))
  const release = (await import(join(directory, 'node/features/terraform/cli/provider.ts'))) as {
    providerMethods(env: object): Record<string, (call: object) => Promise<{ fingerprint?: string }>>
  }
  let isUpgraded = false
  const { tofu, apply, module } = await deploy(t, (env): Methods => {
    const [old, current] = [release.providerMethods(env), providerMethods(env)]
    const methodOf = (name: string) => async (call: Call) => {
      if (isUpgraded) return current[name]!(call)
      // The release has another name for this field of the protocol.
      const result = await old[name]!({ ...call, fingerprint: call.private })
      return { ...result, private: result.fingerprint }
    }
    return Object.fromEntries(Object.keys(current).map((name) => [name, methodOf(name)]))
  })
  isUpgraded = true
  t.regex(await tofu.run('plan -detailed-exitcode'), /No changes/)
  module.sites[0]!.pool = 'renamed'
  module.sites[1]!.servers.shift()
  await apply(module, '-replace=haechi_route.a-deny')
})

test('50 random edits are refused or converge, without a failed request or an open path', async (t) => {
  const seed = Number(process.env['HAECHI_SEED'] ?? 1)
  t.log(`Replay: HAECHI_SEED=${seed} npm test -- cluster-tests/interop/terraform-edits.long.test.ts`)
  const random = seededRandom(seed)
  const below = (limit: number): number => Math.floor(random() * limit)
  const { tofu, apply, module, port } = await deploy(t)
  let undrawn: string[] = []
  const edits = { ...safeEdits, ...unsafeEdits }
  for (let step = 0; step < 50; step++) {
    if (undrawn.length === 0) undrawn = Object.keys(edits)
    const title = undrawn.splice(below(undrawn.length), 1)[0]!
    const isRefused = title in unsafeEdits
    const next = isRefused ? structuredClone(module) : module
    const replaced = edits[title]!(next, next.sites[below(next.sites.length)]!, `n${step}`)
    t.log(`${step}: ${title}`)
    const isHarmful = /^remove (a site|or add the access list)/.test(title)
    tofu.write('accept.tf', isHarmful ? 'provider "haechi" { accept = ["all"] }' : '')
    await apply(next, replaced === undefined ? '' : `-replace=${replaced}`, isRefused)
  }
  tofu.write('main.tf', moduleText(module, port))
  t.regex(await tofu.run('plan -detailed-exitcode'), /No changes/)
})
