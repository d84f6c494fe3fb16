/** `haechi recover --keep` with real processes, after some data directories were reverted to earlier copies. */
import { cpSync, readdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import type { AuditView, ForkView } from '../../../node/api/contract/types.ts'
import { untilWith } from '../../../testing/until.ts'
import { fetchOnce } from '../dev-cluster.ts'
import { LoopbackCluster } from '../loopback-cluster.ts'

const until = untilWith({ everyMs: 250, retriesErrors: true })
const address = '127.13.101.22'
const nodes = ['node1', 'node2']
const all = [...nodes, 'witness']
const confirmed = ['--yes', '--i-understand-what-may-be-lost']

const serves = (text: string): Promise<unknown> =>
  until(`the VIP serves "${text}"`, async () => (await fetchOnce(`http://${address}:8080/`)).body === text)

async function publish(cluster: LoopbackCluster, body: string): Promise<void> {
  const document = {
    haechi: 1,
    failover: { timing: 'wan' },
    vips: [{ name: 'main', address }],
    listeners: [{ name: 'web', vip: 'main', port: 8080, routes: [{ name: 'all', respond: { status: 200, body } }] }],
  }
  await until(`"${body}" is applied`, async () => {
    const { etag } = (await cluster.api('node1', 'GET', '/config')).headers
    return (await cluster.api('node1', 'PUT', '/config', document, { 'if-match': String(etag) })).status === 200
  })
  await serves(body)
}

/** `intact` has the revisions 3 and 4 ("newer"). The others are reverted, and serve another revision 3 ("reverted"). */
async function forked(t: ExecutionContext, intact: string): Promise<LoopbackCluster> {
  t.timeout(400_000)
  const cluster = new LoopbackCluster('127.13.101.21')
  t.teardown(() => (t.passed || t.log(cluster.log), cluster.destroy()))
  const reverted = all.filter((id) => id !== intact)
  const copy = (id: string, from: string, to: string): void => {
    rmSync(join(cluster.directory, id, to), { recursive: true, force: true })
    cpSync(join(cluster.directory, id, from), join(cluster.directory, id, to), { recursive: true })
  }
  await cluster.create()
  await publish(cluster, 'shared')
  for (const id of reverted) {
    const resume = cluster.freeze(id)
    copy(id, 'log', 'saved')
    resume()
  }
  for (const body of ['new', 'newer']) await publish(cluster, body)
  await cluster.until('node2', 'has the changes', ({ revision }) => revision === 4)
  // The entry of a later change stores the commit index of these.
  await cluster.haechi('node1', 'node', 'token')
  await cluster.stop(intact)
  await Promise.all(reverted.map((id) => cluster.kill(id)))
  for (const id of reverted) {
    copy(id, 'saved', 'log')
    cluster.launch(id)
  }
  await publish(cluster, 'reverted')
  cluster.launch(intact)
  for (const id of nodes) {
    const { histories } = await until(`${id} shows both histories`, async () => {
      const { body } = await cluster.api<ForkView>(id, 'GET', '/fork')
      return body.complete && body.histories.length === 2 && body.histories[0]!.serving && body
    })
    const shown = histories.map(({ members, revisions }) => [members.toSorted(), revisions[0]?.revision])
    t.deepEqual(shown, [
      [reverted, 3],
      [[intact], 4],
    ])
    const { state } = await cluster.until(
      id,
      'names the fork',
      ({ findings }) => findings?.[0]?.code === 'history-forked',
    )
    t.is(state?.redundancy.state, 'lost')
  }
  return cluster
}

for (const { title, intact, kept, on, served, setAside } of [
  {
    title: 'the serving majority',
    intact: 'node2',
    kept: 'node1',
    on: 'node2',
    served: 'reverted',
    setAside: ['node2'],
  },
  { title: 'one node', intact: 'node2', kept: 'node2', on: 'node1', served: 'newer', setAside: ['node1', 'witness'] },
  { title: 'the witness', intact: 'witness', kept: 'witness', on: 'node1', served: 'newer', setAside: nodes },
]) {
  test.serial(`the history of ${title} is kept, and the others set theirs aside and rejoin`, async (t) => {
    const cluster = await forked(t, intact)
    const { situation, next } = JSON.parse((await cluster.haechi(on, 'recover', '--inspect', '--json')).output)
    t.is(situation, 'forked')
    t.like(next, { on, argv: ['recover', '--keep'], confirm: confirmed })
    t.not(next.argv[2], intact, 'the reverted machines have made the latest change')
    const unconfirmed = await cluster.haechi(on, 'recover', '--keep', kept)
    t.is(unconfirmed.code, 2)
    t.regex(unconfirmed.output, /History of .*\(serving now\)[^]*Lost: Every change that is only on/)
    const { code, output } = await cluster.haechi(on, 'recover', '--keep', kept, ...confirmed)
    t.is(code, 0, output)
    for (const id of nodes)
      await cluster.until(id, 'is redundant', ({ state }) => state?.redundancy.state === 'redundant')
    await serves(served)
    const hasOldLog = (id: string): boolean =>
      readdirSync(join(cluster.directory, id)).some((name) => name.startsWith('log.forked-'))
    t.deepEqual(all.filter(hasOldLog), setAside)
    const { body: audit } = await cluster.api<AuditView[]>('node1', 'GET', '/audit')
    t.is(audit.filter(({ action }) => action === 'cluster.keep-history').length, 1)
    const { leader } = await cluster.until('node1', 'a node leads', (status) => nodes.includes(status.leader))
    await cluster.kill(leader)
    await serves(served)
  })
}

for (const [kept, served] of Object.entries({ node1: 'reverted', node2: 'newer' })) {
  test.serial(
    `a pair whose first node was reverted to before the join continues with the history of ${kept}`,
    async (t) => {
      t.timeout(400_000)
      const cluster = new LoopbackCluster('127.13.101.21', nodes)
      t.teardown(() => (t.passed || t.log(cluster.log), cluster.destroy()))
      const [live, saved] = [join(cluster.directory, 'node1'), join(cluster.directory, 'saved')]
      await cluster.create(() => cpSync(live, saved, { recursive: true }))
      await publish(cluster, 'newer')
      await Promise.all(nodes.map((id) => cluster.kill(id)))
      rmSync(live, { recursive: true })
      renameSync(saved, live)
      cluster.launch('node1')
      await publish(cluster, 'reverted')
      cluster.launch('node2')
      await until(
        'node2 refers to node1',
        async () => (await cluster.api<ForkView>('node2', 'GET', '/fork')).body.chooseOn === 'node1',
      )
      const { code, output } = await cluster.haechi('node1', 'recover', '--keep', kept, ...confirmed)
      t.is(code, 0, output)
      for (const id of nodes)
        await cluster.until(
          id,
          'both vote',
          (status) => status.quorum && status.nodes.filter(({ voter }) => voter).length === 2,
        )
      await serves(served)
    },
  )
}
