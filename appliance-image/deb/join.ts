/**
 * Sets up a packaged node with the appliance's first-boot code. `join.ts order`, as root, turns the operator's
 * file into the join order. `join.ts`, as the node's user, bootstraps or joins the cluster, however long that
 * takes. `join.ts limited` fails with the reason instead, because an operator is waiting for it.
 * `join.ts await-api` returns when the new node accepts commands.
 */
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { hostname, networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { loadIdentity } from '../../consensus/identity/identity.ts'
import { journalPrefix } from '../../node/observe/node-log/journal.ts'
import { foundOrJoin, JoinFailure } from '../first-boot/cluster.ts'
import { hasLostIdentity, readOrder, writeJoinStatus, writeOrder } from '../first-boot/order.ts'
import { parseSettings, problemText } from '../settings/read.ts'
import { dataDirectory, retryService, settingsPath } from './contents.ts'

/** Enough for a first node that was set up a moment ago to start. */
const limitMs = 20_000
const options = { directory: dataDirectory, settingsFile: settingsPath }

if (process.argv[2] === 'order') await order()
else if (process.argv[2] === 'limited') await joinWithinLimit()
else if (process.argv[2] === 'await-api') await awaitApi()
else await foundOrJoin(options)

/** A node reports its start to systemd shortly before it opens its API. A witness has none. */
async function awaitApi(): Promise<void> {
  if (loadIdentity(dataDirectory).role === 'witness') return
  const deadlineMs = performance.now() + limitMs
  while (!existsSync(join(dataDirectory, 'api.sock')) && performance.now() < deadlineMs) await sleep(100)
}

function fail(lines: readonly string[]): never {
  for (const line of lines) console.error(journalPrefix('error') + line)
  process.exit(1)
}

async function joinWithinLimit(): Promise<void> {
  try {
    await foundOrJoin({ ...options, limitMs, pauseMs: 2000 })
  } catch (error) {
    if (!(error instanceof JoinFailure)) throw error
    fail([
      `This machine belongs to no cluster yet. ${error.message}`,
      `${retryService} keeps trying. If ${settingsPath} is wrong, correct it, then: systemctl start haechi-join`,
    ])
  }
}

/** Also suspends an earlier order, which is no longer what the operator wants. */
async function refuse(problems: readonly string[]): Promise<never> {
  const earlier = readOrder(dataDirectory)
  if (earlier !== undefined) await writeOrder({ ...earlier, fault: problems[0]! }, dataDirectory)
  await writeJoinStatus(problems[0]!, dataDirectory)
  return fail(problems)
}

async function order(): Promise<void> {
  if (hasLostIdentity(dataDirectory)) return
  if (!existsSync(settingsPath)) {
    if (readOrder(dataDirectory) !== undefined) return
    fail([`${settingsPath} is missing. It names the cluster to create or join.`])
  }
  const read = parseSettings(await readFile(settingsPath, 'utf8'))
  if (!read.ok) return refuse(read.problems.map((problem) => `${settingsPath}: ${problemText(problem)}`))
  const { settings } = read
  // By default, use the first interface that has an address.
  const card =
    Object.entries(networkInterfaces()).find(([, addresses]) => addresses?.some(({ internal }) => !internal))?.[0] ??
    'eth0'
  const { cluster = {} } = settings
  await writeOrder(
    {
      name: settings.hostname ?? hostname().split('.')[0]!.toLowerCase(),
      card,
      cluster,
      ...(cluster.ownAddress === undefined ? {} : { ownAddress: cluster.ownAddress }),
    },
    dataDirectory,
  )
}
