/**
 * The appliance agent: the only Haechi process that runs as root while the machine serves. systemd starts it on a
 * connection to one of its two sockets, and it exits when idle. See README.md.
 */
import { existsSync, readFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { join } from 'node:path'
import { printWarning } from '../../node/observe/node-log/journal.ts'
import { agentSocket } from '../../node/operations/updates/agent.ts'
import { auditMarkerOf } from '../../node/operations/updates/agent-sync.ts'
import { ClusterLink } from './cluster-link.ts'
import { conditionOf, overviewOf } from './fitness.ts'
import { agentRoutes } from './agent.ts'
import { run } from './program.ts'
import { readBootId, readRelease } from './record.ts'
import { recoverySignIn } from './recovery-sign-in.ts'
import { createAgentServer } from './server.ts'
import { MachineSettings } from './settings.ts'
import { SigningKey } from './signing-key.ts'
import { Updates } from './updates.ts'
import { keyringFile, verifyBundle } from './verify-bundle.ts'

/** The agent exits after this long without a request. */
const idleMs = 60_000
/** First descriptor that systemd passes (sd_listen_fds(3)). */
const firstDescriptor = 3

const { values } = parseArgs({
  options: {
    data: { type: 'string', default: '/data' },
    release: { type: 'string', default: '/usr/lib/haechi/release.json' },
  },
})
const names = (process.env['LISTEN_FDNAMES'] ?? '').split(':').filter((name) => name !== '')
if (process.env['LISTEN_PID'] !== String(process.pid) || names.length === 0) {
  console.error('the agent is started by systemd, with its sockets: systemctl start haechi-agent.socket')
  process.exit(1)
}
const log = (text: string): void => console.log(text)
const [release, bootId] = await Promise.all([readRelease(values.release), readBootId()])
const now = Date.now
const directory = join(values.data, 'appliance')
const signingKey = new SigningKey(directory, readFileSync('/etc/rauc/keyring.pem', 'utf8'))
const cluster = new ClusterLink(directory, auditMarkerOf(agentSocket()))
const updates = new Updates({
  directory,
  refusalFile: '/run/haechi-release-refused',
  release,
  bootId,
  run,
  verify: async (path) =>
    verifyBundle(path, {
      run,
      fingerprint: await signingKey.fingerprint(),
      authorities: signingKey.authorities,
      keyring: keyringFile,
    }),
  now,
  condition: async () => conditionOf(await overviewOf(join(values.data, 'haechi', 'api.sock'))),
})
const trialFile = '/run/haechi-settings-on-trial'
const settings = new MachineSettings({
  file: join(directory, 'settings.json'),
  trialFile,
  nodeDirectory: join(values.data, 'haechi'),
  log: printWarning,
})
if (existsSync(trialFile)) await settings.takeBackLeftover()
await updates.tidy()

const signIn = recoverySignIn(join(values.data, 'haechi'), run)
const options = { data: values.data, release, bootId, run, updates, settings, signingKey, cluster, now, log }
let lastMs = performance.now()
let open = 0
const servers = names.map((name, at) => {
  const isConsole = name === 'console'
  const server = createAgentServer([...agentRoutes(options, isConsole), signIn.route], isConsole, log)
  server.on('connection', (socket) => {
    open++
    socket.once('close', () => {
      open--
      lastMs = performance.now()
    })
  })
  return server.listen({ fd: firstDescriptor + at })
})
const isIdle = (): boolean =>
  open === 0 && !updates.isBusy && settings.trialRemainingMs === null && !signIn.remembersAttempts()

setInterval(() => {
  // systemd keeps the sockets open, and starts a new agent on the next connection.
  if (isIdle() && performance.now() - lastMs > idleMs) process.exit(0)
}, 1000)
process.on('SIGTERM', () => {
  for (const server of servers) server.close()
  // Finish a running installation first. systemd waits two minutes.
  setInterval(() => {
    if (!updates.isBusy) process.exit(0)
  }, 100)
})
