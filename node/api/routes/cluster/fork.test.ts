import { call, problemOf, test } from '../../testing/api.ts'
import { sampleFork } from '../../testing/fork.ts'

test('a fork is a critical finding and lost redundancy, until a history is kept', async (t) => {
  const { api, node } = t.context
  const token = await t.context.token('administrator')
  const get = async (path: string) => (await call(api, 'GET', path, { token })).body
  const keep = (name: string) => call(api, 'POST', '/fork/keep', { token, body: { node: name } })
  t.deepEqual((await get('/fork')).histories, [])
  t.is(problemOf(t, await keep('n2'), 409, 'keep-refused').detail, 'The cluster has only one history.')

  node.fork = sampleFork('n1', 'n2')
  t.deepEqual(await get('/fork'), node.fork)
  t.like(await get('/status'), {
    state: { redundancy: { state: 'lost', reasons: [{ code: 'history-forked' }] } },
    findings: [{ code: 'history-forked', severity: 'critical', object: 'n1 n2 witness' }],
  })
  t.regex([...node.metrics()].join(''), /^haechi_consensus_forked 1$/m)
  node.leader = ''
  const alone = await call(api, 'POST', '/quorum/serve-alone', { token, body: { poweredOff: true } })
  t.regex(problemOf(t, alone, 409, 'serve-alone-refused').detail, /has forked/)

  t.regex(problemOf(t, await keep('n9'), 409, 'keep-refused').detail, /n9 is not a reachable/)
  t.deepEqual((await keep('n2')).body, { kept: ['n2'], setAside: ['n1', 'witness'] })
  t.like(node.commands.at(-1), {
    detail: 'kept the history of n2 (revision 17), and set aside that of n1, witness (revision 2)',
  })
})

test('a fork with an unlisted machine is a critical finding that names it', async (t) => {
  const { api, node } = t.context
  node.unlistedForks = [{ id: 'n4', host: '192.0.2.4' }]
  const { body } = await call(api, 'GET', '/status', { token: await t.context.token('administrator') })
  t.like(body, {
    state: { redundancy: { state: 'lost' } },
    findings: [{ code: 'history-forked', severity: 'critical', object: 'n1 n4' }],
  })
  t.regex(JSON.stringify(body.findings), /n4 \(192\.0\.2\.4\)/)
  t.regex([...node.metrics()].join(''), /^haechi_consensus_forked 1$/m)
})
