import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:net'
import test from 'ava'
import { validateDocument } from '../../config/validate.ts'
import { Peers } from '../peers.ts'
import { testContext } from '../testing/context.ts'
import { placesOf } from './places.ts'
import { ListenerChecks } from './service.ts'

const documentOf = (listener) =>
  validateDocument({ haechi: 1, pools: [{ name: 'web' }], listeners: [{ name: 'front', pool: 'web', ...listener }] })
    .document

async function reportOf(listener) {
  const checks = new ListenerChecks(testContext())
  await checks.listen(documentOf(listener))
  await checks.check()
  return checks.report().listenerChecks
}

const programs = {
  tcp: `const s = require('net').createServer().listen({ host, port: 0, reusePort: true }, ready)`,
  otherUser: `process.setuid(65534); const s = require('net').createServer().listen({ host, port: 0 }, ready)`,
  udp: `const s = require('dgram').createSocket({ type: 'udp4', reusePort: true }).bind(0, host, ready)`,
}

async function otherProgram(t, protocol, host, ...words) {
  const script = `const host = '${host}', ready = () => process.stdout.write(String(s.address().port)); ${programs[protocol]}`
  const child = spawn(process.execPath, ['-e', script, ...words])
  t.teardown(() => child.kill())
  return { pid: child.pid, port: Number((await once(child.stdout, 'data'))[0]) }
}

for (const [protocol, other] of [
  ['tcp', 'udp'],
  ['udp', 'tcp'],
])
  test(`another program on a ${protocol} port is named, but not for another address or transport`, async (t) => {
    const address = '127.120.0.1'
    const { pid, port } = await otherProgram(t, protocol, address)
    const [shared] = (await reportOf({ protocol, address, port })).sharedPorts
    t.like(shared, { listener: 'front', winner: 'both' })
    t.true(shared.detail.includes(`(process ${pid}) listens on ${protocol.toUpperCase()} ${address}:${port}`))
    t.like((await reportOf({ protocol, address: '0.0.0.0', port })).sharedPorts, [{ winner: 'other' }])
    t.deepEqual((await reportOf({ protocol, address: '127.120.0.2', port })).sharedPorts, [])
    t.deepEqual((await reportOf({ protocol: other, address, port })).sharedPorts, [])
  })

const asRoot = process.geteuid() === 0 ? test : test.skip
asRoot('a program of another user keeps the port, and splits no clients (needs root)', async (t) => {
  const address = '127.120.0.5'
  const { port } = await otherProgram(t, 'otherUser', address)
  const [shared] = (await reportOf({ address, port })).sharedPorts
  t.is(shared.winner, 'other')
  t.regex(shared.detail, /as another user, so the listener cannot open its port/)
})

test('the sockets of this process and of an earlier Haechi are no other program', async (t) => {
  const address = '127.120.0.3'
  const { port } = await otherProgram(t, 'tcp', address, '/usr/lib/haechi/node/main.ts')
  const own = createServer().listen({ host: address, port, reusePort: true })
  t.teardown(() => own.close())
  await once(own, 'listening')
  t.deepEqual((await reportOf({ address, port })).sharedPorts, [])
})

test('an absent address is reported after 15 s, and a loopback address never', async (t) => {
  let nowMs = 0
  const checks = new ListenerChecks(testContext(), () => nowMs)
  const absentAt = async (address, atMs) => {
    nowMs = atMs
    await checks.listen(documentOf({ address, port: 80 }))
    await checks.check()
    return checks.report().listenerChecks.absentAddresses
  }
  t.deepEqual(await absentAt('2001:db8:120::1', 0), [])
  t.deepEqual(await absentAt('2001:db8:120::1', 14_000), [])
  t.deepEqual(await absentAt('2001:db8:120::1', 15_000), ['2001:db8:120::1'])
  await absentAt('127.120.0.4', 16_000)
  t.deepEqual(await absentAt('127.120.0.4', 60_000), [])
})

test('a survey asks the other nodes, and is incomplete beside one that has not started its checks', async (t) => {
  const near = new Peers({ otherNodes: () => ['far'], broadcast: (data) => far.hear('test', data) })
  const far = new Peers({ otherNodes: () => ['test'], broadcast: (data) => near.hear('far', data) })
  const other = new ListenerChecks(testContext({ peers: far }))
  let report = other.report()
  const own = new ListenerChecks(testContext({ peers: near, reports: () => [{ id: 'far', ...report }] }))
  for (const checks of [own, other]) checks.start()
  const places = placesOf(documentOf({ address: '2001:db8:120::1', port: 80 }))
  const { byNode, isComplete } = await own.survey(places)
  t.true(isComplete)
  t.deepEqual(byNode.get('far').absent, ['2001:db8:120::1'])
  report = {}
  t.false((await own.survey(places)).isComplete)
})
