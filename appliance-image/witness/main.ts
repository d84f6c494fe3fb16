/** Runs the updates of a witness, and its tasks from the System page. Exits at once on any other machine. */
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { loadIdentity } from '../../consensus/identity/identity.ts'
import { createLog } from '../../node/observe/node-log/log.ts'
import { WitnessTasks } from '../../node/operations/system/witness-tasks.ts'
import { WitnessUpdates } from '../../node/operations/updates/witness.ts'

const { values } = parseArgs({ options: { dir: { type: 'string', default: '/data/haechi' } } })
const idleMs = 30_000
const busyMs = 2000

if (loadIdentity(values.dir).role === 'witness') {
  const tasks = new WitnessTasks(values.dir, createLog('system'))
  void tasks.serve()
  // A restart stops this process while it is still reporting that the restart has begun.
  process.on('SIGTERM', () => void Promise.race([tasks.flush(), sleep(5000)]).then(() => process.exit(0)))
  const log = createLog('updates')
  const updates = new WitnessUpdates({ directory: values.dir, log })
  let told = ''
  for (;;) {
    let problem = ''
    await updates.tick().catch((error: Error) => (problem = error.message))
    if (problem !== told && problem !== '') log('warn', `the nodes could not be asked about updates: ${problem}`)
    told = problem
    await sleep(updates.isBusy ? busyMs : idleMs)
  }
}
