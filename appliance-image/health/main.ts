/** Runs the health gate (`gate.ts`) as root at each boot, to decide whether a new release stays. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { causeOf, type Message } from '../../messages/message.ts'
import { applianceMessages } from '../../messages/en/appliance.ts'
import { loadIdentity } from '../../consensus/identity/identity.ts'
import { printWarning } from '../../node/observe/node-log/journal.ts'
import { factsOf } from '../../node/operations/updates/facts.ts'
import { askNodes } from '../../node/operations/updates/witness.ts'
import { run } from '../agent/program.ts'
import { leave, markGood, slots, stay } from '../agent/rauc.ts'
import { readBootId, readRelease, recordAtStart, type Running, writeRecord } from '../agent/record.ts'
import { readBootMemory, writeBootMemory } from './boot-memory.ts'
import { obstacle, overviewOf } from '../agent/fitness.ts'
import { passGate } from './gate.ts'

const { values } = parseArgs({
  options: {
    data: { type: 'string', default: '/data' },
    release: { type: 'string', default: '/usr/lib/haechi/release.json' },
    minutes: { type: 'string', default: '10' },
  },
})
const appliance = join(values.data, 'appliance')
const node = join(values.data, 'haechi')
const [release, bootId, { booted, otherVersion }, bootMemory] = await Promise.all([
  readRelease(values.release),
  readBootId(),
  slots(run),
  readBootMemory(run),
])
const running: Running = { slot: booted, version: release.version, bootId }
const record = await recordAtStart(appliance, running)

let told = ''

async function standing(): Promise<Message | string> {
  if (!existsSync(join(node, 'identity.json'))) {
    // A machine without a cluster is healthy once first boot has succeeded.
    const { code, output } = await run('/usr/bin/systemctl', ['is-active', 'haechi-first-boot.service'])
    return code === 0 ? '' : applianceMessages.firstBootPending({ state: output.trim() || 'unknown' })
  }
  if (loadIdentity(node).role === 'node')
    return obstacle(await overviewOf(join(node, 'api.sock')), record?.before ?? null)
  // A witness has no API, so ask the nodes whether they can reach it.
  const machine = factsOf({ release, slot: booted, otherVersion: '', update: null })
  const { isHeard } = await askNodes(node, { machine })
  return isHeard ? '' : applianceMessages.witnessUnreachable()
}

await passGate({
  ...running,
  record,
  otherVersion,
  bootMemory,
  isDataLost: existsSync('/run/haechi/data-lost'),
  limitMs: Number(values.minutes) * 60_000,
  obstacle: () => standing().catch(causeOf),
  // A full disk must not affect whether the release stays.
  write: (next) =>
    writeRecord(appliance, next).then(
      () => '',
      ({ message }: Error) => {
        if (message !== told) printWarning(`the state of the update cannot be written: ${message}`)
        return (told = message)
      },
    ),
  remember: (next) => writeBootMemory(run, next),
  markGood: () => markGood(run),
  stay: () => stay(run),
  leave: () => leave(run),
  restart: async () => void (await run('/usr/bin/systemctl', ['--no-block', 'reboot'])),
  now: Date.now,
  clock: () => performance.now(),
  sleep,
  log: console.log,
  warn: printWarning,
})
process.exit(0)
