/** An appliance of an earlier release takes today's by the ordinary update, and keeps its cards, addresses and data. */
import { deepStrictEqual, match, strictEqual } from 'node:assert/strict'
import { waitFor } from '../../lab/wait.ts'
import { releases } from '../bundles.ts'
import type { Case, CaseContext } from '../case.ts'
import { ImageCluster, startBackend } from '../cluster.ts'
import { addressOf, servedDocument } from '../plan.ts'
import { releasedCommits } from '../released-image.ts'
import { Shell } from '../shell.ts'
import { Updates } from '../updates.ts'

const hourMs = 3_600_000

/** The first release does not know `via`. */
const releasedDocument = {
  ...servedDocument,
  listeners: servedDocument.listeners.map(({ via: _via, ...listener }) => listener),
}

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

/**
 * The firmware's indexes of the cards, in PCI order. Releases before 0.4.0 number cards in PCI order, so they get the
 * opposite indexes, which must not apply after the update.
 */
const firmwareIndexes = { released: [1, 2], bookworm: [2, 1] } as const
const network = {
  cards: [
    { card: 1, addresses: [`${addressOf('node1')}/24`] },
    { card: 2, addresses: ['10.80.0.11/24'] },
  ],
}

/** Boots the image of a release, whose kernel version matches `kernel`, updates it and compares. */
async function updateFrom(
  { lab, log, bundles }: CaseContext,
  release: keyof typeof releasedCommits,
  kernel: RegExp,
): Promise<{ readonly cluster: ImageCluster; readonly result: string }> {
  await startBackend()
  const cluster = new ImageCluster(lab, { network }, releasedDocument)
  const vmxnet3 = firmwareIndexes[release]
  await cluster.start(['node1'], { diskGiB: 8, moreCards: [1], vmxnet3, image: bundles[release]! })
  const { serial } = cluster.machine('node1')
  const updates = new Updates(cluster)
  const { revision } = await cluster.overview('node1')
  await served()
  let shell = await Shell.open(serial)
  const oldKernel = (await shell.run('uname -r')).trim()
  match(oldKernel, kernel)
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
  const result =
    `${releasedCommits[release]} (Linux ${oldKernel}) took ${releases.next} (Linux ${newKernel}) and serves; ` +
    'configuration, session, account ids, interface names and addresses are the same'
  return { cluster, result }
}

export const fromRelease: Case = {
  name: 'from-release',
  about: `an appliance of the release ${releasedCommits.released} updates, and keeps its cards, addresses and data`,
  needs: ['released', 'next'],
  run: async (context) => (await updateFrom(context, 'released', /^6\.12\./)).result,
}

export const fromBookworm: Case = {
  name: 'from-bookworm',
  about: `an appliance of the release ${releasedCommits.bookworm}, on Debian 12, updates with its data, and can update again`,
  needs: ['bookworm', 'next', 'later'],
  async run(context) {
    const { cluster, result } = await updateFrom(context, 'bookworm', /^6\.1\./)
    const { serial } = cluster.machine('node1')
    // The new updater, with the old boot loader and the old updater's status file.
    const position = serial.position
    await new Updates(cluster).install(context.bundles.later!, { allowInterruption: true })
    await serial.waitFor(/Haechi, slot A/, { from: position, timeoutMs: hourMs })
    return `${result}; it then installed ${releases.later} into the first slot`
  },
}
