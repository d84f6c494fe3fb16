/** An appliance of the previous release takes today's by the ordinary update, and keeps its cards, addresses and data. */
import { deepStrictEqual, match, strictEqual } from 'node:assert/strict'
import { waitFor } from '../../lab/wait.ts'
import { previousRelease } from '../../release/checkout.ts'
import { releases } from '../bundles.ts'
import type { Case, CaseContext } from '../case.ts'
import { ImageCluster, startBackend } from '../cluster.ts'
import { addressOf, servedDocument } from '../plan.ts'
import { Shell } from '../shell.ts'
import { Updates } from '../updates.ts'

const hourMs = 3_600_000

/** What must be the same in both releases. */
const lasting = {
  users: 'cut -d: -f1,3,4 /etc/passwd',
  groups: 'cut -d: -f1,3 /etc/group',
  owners:
    "find /data/haechi/identity.json /data/appliance/*.json /var/log/journal /var/lib/systemd/timesync -printf '%u:%g\\n' | sort -u",
  interfaces: 'grep --color=never . /sys/class/net/*/address',
  addresses: `ip -color=never -oneline -4 address | awk '{ print $2, $4 }'`,
  files:
    'cd /data; sha256sum haechi/identity.json appliance/{settings.json,cards.json,machine-id} /boot/efi/EFI/BOOT/*',
} as const

async function inspect(shell: Shell): Promise<Record<string, string[]>> {
  const found: Record<string, string[]> = {}
  for (const [name, command] of Object.entries(lasting)) found[name] = (await shell.run(command)).trim().split('\n')
  return found
}

export const served = (): Promise<true> =>
  waitFor(
    'a response from the VIP',
    async () => {
      const response = await fetch(`http://${addressOf('vip')}/`, { signal: AbortSignal.timeout(10_000) })
      return (await response.text()) === 'backend\n' || `status ${response.status}`
    },
    { timeoutMs: 900_000, everyMs: 3000 },
  )

/** The firmware's indexes of the cards, in PCI order. */
const vmxnet3 = [1, 2]
const network = {
  cards: [
    { card: 1, addresses: [`${addressOf('node1')}/24`] },
    { card: 2, addresses: ['10.80.0.11/24'] },
  ],
}

/** Boots the image of the previous release, updates it and compares. */
async function update({ lab, log, bundles }: CaseContext): Promise<string> {
  await startBackend()
  const cluster = new ImageCluster(lab, { network }, servedDocument)
  await cluster.start(['node1'], { diskGiB: 8, moreCards: [1], vmxnet3, image: bundles.released! })
  const { serial } = cluster.machine('node1')
  const updates = new Updates(cluster)
  const { revision } = await cluster.overview('node1')
  await served()
  let shell = await Shell.open(serial)
  const oldKernel = (await shell.run('uname -r')).trim()
  match(oldKernel, /^6\.12\./)
  strictEqual((await shell.run('cat /sys/class/net/card1/device/acpi_index')).trim(), String(vmxnet3[0]))
  const before = await inspect(shell)
  await shell.close()
  log(`the release serves on Linux ${oldKernel}`)

  await updates.install(bundles.next!, { allowInterruption: true })
  const job = await updates.end(hourMs, log)
  strictEqual(job.state, 'done', job.reason)
  strictEqual(await updates.version('node1'), releases.next)
  await served()
  // The session and the administrator's password are from before the update, too.
  strictEqual((await cluster.overview('node1')).revision, revision)
  shell = await Shell.open(serial)
  const newKernel = (await shell.run('uname -r')).trim()
  match(newKernel, /^6\.12\./)
  const after = await inspect(shell)
  for (const [name, lines] of Object.entries(before)) {
    const lost = lines.filter((line) => !after[name]!.includes(line))
    deepStrictEqual(lost, [], `${name} changed: ${lost.join(', ')}; now ${after[name]!.join(', ')}`)
  }
  strictEqual((await shell.run('systemctl --failed --no-legend --no-pager')).trim(), '')
  await shell.close()
  return (
    `${previousRelease} (Linux ${oldKernel}) took ${releases.next} (Linux ${newKernel}) and serves; ` +
    'configuration, session, account ids, interface names and addresses are the same'
  )
}

export const fromRelease: Case = {
  name: 'from-release',
  about: `an appliance of the release ${previousRelease} updates, and keeps its cards, addresses and data`,
  needs: ['released', 'next'],
  run: update,
}
