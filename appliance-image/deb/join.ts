/**
 * Sets up a packaged node with the appliance's first-boot code. `join.ts order`, as root, turns the operator's
 * file into the join order. `join.ts`, as the node's user, bootstraps or joins the cluster.
 */
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { hostname, networkInterfaces } from 'node:os'
import { foundOrJoin } from '../first-boot/cluster.ts'
import { hasLostIdentity, readOrder, writeOrder } from '../first-boot/order.ts'
import { parseSettings, problemText } from '../settings/read.ts'
import { dataDirectory, settingsPath } from './contents.ts'

if (process.argv[2] === 'order') await order()
else await foundOrJoin({ directory: dataDirectory })

async function order(): Promise<void> {
  if (hasLostIdentity(dataDirectory)) return
  if (!existsSync(settingsPath)) {
    if (readOrder(dataDirectory) !== undefined) return
    console.error(`${settingsPath} is missing. It names the cluster to create or join.`)
    process.exit(1)
  }
  const read = parseSettings(await readFile(settingsPath, 'utf8'))
  if (!read.ok) {
    for (const problem of read.problems) console.error(`${settingsPath}: ${problemText(problem)}`)
    process.exit(1)
  }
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
