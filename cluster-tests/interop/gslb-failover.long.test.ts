/** A `dns` listener on the VIP of a pair with a witness, through the loss of the VIP's holder. Needs root. */
import test from 'ava'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { powerOff } from '../drills/faults.ts'
import { seedDocument, type LabNode } from '../lab/cluster.ts'
import { createLab, openLab, type Lab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const name = `dnsvip${process.pid}`
const zone = 'gslb.example'
const transports = ['+notcp', '+tcp'] as const
/** The exit code of dig without a response. */
const noResponse = 9
const patience = { timeoutMs: 60_000, everyMs: 100 }
const unavailable = whyNoRoot() || whyNoPrograms('ip', 'nft', 'ss', 'ping', 'dig')
const labTest = skipIf(test.serial, unavailable)
let lab: Lab

function documentOf(): unknown {
  const seed = seedDocument(lab)
  const { vip } = lab.plan
  // With only one target, it would be returned even while it is down.
  const targets = [{ address: vip, site: 'here', listener: 'http' }, { address: '192.0.2.2' }]
  const names = [{ name: 'www', targets, healthCheck: { type: 'none' } }]
  return {
    ...seed,
    listeners: [...(seed['listeners'] as unknown[]), { name: 'dns', vip: 'front', port: 53, protocol: 'dns' }],
    gslb: { site: 'here', sites: [{ name: 'here' }], zones: [{ name: zone, nameServers: ['ns.example.net'], names }] },
  }
}

const dig = (transport: string) =>
  lab.host('client').exec(['dig', '+short', '+tries=1', '+time=1', transport, `@${lab.plan.vip}`, `www.${zone}`, 'A'])

async function waitForResponses(): Promise<void> {
  for (const transport of transports) {
    const look = async (): Promise<true | string> => {
      const { stdout } = await dig(transport)
      return stdout.trim() === lab.plan.vip || stdout
    }
    await waitFor(`the site's address with ${transport}`, look, patience)
  }
}

/** Sends the client's packets for the VIP to this node while `action` runs, whoever announces the VIP. */
async function sendingTo(node: LabNode, action: () => Promise<void>): Promise<void> {
  const neighbor = async (command: string, ...rest: string[]): Promise<void> => {
    const argv = ['ip', 'neighbor', command, lab.plan.vip, 'dev', 'eth0', ...rest]
    const { code, stderr } = await lab.host('client').exec(argv)
    if (code !== 0) throw new Error(`${argv.join(' ')}: ${stderr}`)
  }
  await neighbor('replace', 'lladdr', node.host.mac, 'nud', 'permanent')
  await action().finally(() => neighbor('delete'))
}

async function currentRoles(): Promise<{ holder: LabNode; standby: LabNode }> {
  const { holder } = await lab.waitHealthy(patience.timeoutMs)
  return { holder: lab.node(holder), standby: lab.cluster.serving().find((node) => node.name !== holder)! }
}

test.before(async (t) => {
  if (unavailable !== '') return
  t.timeout(180_000)
  lab = await createLab({ name, kind: 'pair' })
  await lab.startCluster({ document: documentOf() })
})

test.after.always(async () => {
  if (unavailable === '') await openLab({ name }).destroy()
})

// Only the heart is frozen, so that it is the fence that silences the DNS thread.
labTest('a frozen holder sends no response after the other node has taken over', async (t) => {
  t.timeout(240_000)
  const { holder, standby } = await currentRoles()
  await waitForResponses()
  holder.signalHeart('SIGSTOP')
  t.teardown(() => holder.signalHeart('SIGCONT'))
  await sendingTo(standby, waitForResponses)
  await sendingTo(holder, async () => {
    for (const transport of transports) t.is((await dig(transport)).code, noResponse, transport)
  })
})

labTest('the other node responds over UDP and TCP after the holder has lost power', async (t) => {
  t.timeout(240_000)
  const { holder } = await currentRoles()
  await waitForResponses()
  await powerOff.begin(holder, { lab, system: lab, random: Math.random }, {})
  await t.notThrowsAsync(waitForResponses())
})
