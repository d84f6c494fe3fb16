/**
 * Applies the settings, from a seed or as stored, at each boot before the network starts. No error is fatal: it is
 * shown on the screen, and the machine uses DHCP on its first interface so that an operator can fix it.
 */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { printWarning } from '../../node/observe/node-log/journal.ts'
import { resetMarker } from './reset-marker.ts'
import { type Applied, applySettings } from '../settings/apply.ts'
import type { NumberedCard } from '../settings/cards.ts'
import { readSettings } from '../settings/read.ts'
import { normalMac } from '../settings/rules.ts'
import type { Settings } from '../settings/schema.ts'
import { loadSettings, saveSettings, settingsFile } from '../settings/store.ts'
import { growData } from './grow.ts'
import { hasLostIdentity, nodeDirectory, orderOf, readOrder, removeOrder, writeOrder } from './order.ts'
import { isTaken, rememberTaken, wouldCreateAgain } from './used-seeds.ts'
import { findSeed, type FoundSeed } from './volumes.ts'

export interface BootOptions {
  readonly settingsPath?: string
  readonly directory?: string
  readonly say?: (line: string) => void
  readonly find?: () => Promise<FoundSeed | undefined>
  readonly apply?: (settings: Settings) => Promise<Applied>
  readonly grow?: () => Promise<string | undefined>
  /** Exists, with the reason, if /data is in memory after a failed mount, or while a factory reset is unfinished. */
  readonly dataLostFile?: string
}

export async function boot(options: BootOptions = {}): Promise<void> {
  const {
    settingsPath = settingsFile,
    directory = nodeDirectory,
    say = console.log,
    find = findSeed,
    apply = (settings) => applySettings(settings, { isStarting: true }),
    grow = growData,
    dataLostFile = '/run/haechi/data-lost',
  } = options
  const warn = options.say ?? printWarning
  if (!existsSync(dataLostFile) && existsSync(join(dirname(settingsPath), resetMarker))) {
    // The next boot retries the reset, and would erase anything set up now.
    await mkdir(dirname(dataLostFile), { recursive: true })
    await writeFile(
      dataLostFile,
      'the factory reset could not erase everything. Nothing is served. Restart the machine to go on with it, or reset it once more: then the data partition gets a new file system.\n',
    )
  }
  if (existsSync(dataLostFile)) {
    // Neither bootstrap nor join, so that the machine is unchanged once the disk is repaired.
    const text = (await readFile(dataLostFile, 'utf8')).trim()
    warn(text)
    const settings = { ...defaults(), hostname: newName() }
    const { cards } = await apply(settings)
    return writeOrder({ ...orderOf(settings, {}, cards), fault: text }, directory).catch((error: Error) =>
      warn(error.message),
    )
  }
  // The disk is usually larger than the image.
  const grown = await grow().catch(
    (error: Error) => void warn(`The data partition could not be grown: ${error.message}`),
  )
  if (grown !== undefined) say(grown)
  const isMember = existsSync(join(directory, 'identity.json')) || hasLostIdentity(directory)
  let kept = await loadSettings(settingsPath).catch(async (error: Error) => {
    warn(`The settings of this machine cannot be used: ${error.message}`)
    warn('Using DHCP on the first network card. Configure the network again in the menu.')
    await rename(settingsPath, `${settingsPath}.damaged`)
    return undefined
  })
  let fault: string | undefined
  if (!isMember) {
    const found = await find().catch((error: Error) => {
      warn(`Looking for a seed failed: ${error.message}`)
      return undefined
    })
    // Apply each seed only once, so that later changes are not overwritten.
    if (found !== undefined && !(await isTaken(dirname(settingsPath), found))) {
      const { seed, device } = found
      if (await wouldCreateAgain(dirname(settingsPath), found)) {
        fault = `The seed on ${device} was not applied: it created a cluster before the factory reset, and that cluster may still run. Join it (j). To create a new cluster, give the seed a new secret and restart.`
        warn(fault)
      } else if (seed.ok) {
        say(`Settings taken from ${seed.file} on ${device}.`)
        for (const notice of seed.notices) warn(notice)
        await leaveNotices(dirname(dataLostFile), seed.notices).catch((error: Error) => warn(error.message))
        const { cluster = {}, ...rest } = seed.settings
        const hostname = rest.hostname ?? kept?.hostname ?? newName()
        kept = { ...rest, hostname }
        // Cluster settings go only into the order, deleted after use. Written first: a power cut then rereads the seed.
        await writeOrder({ name: hostname, card: 'card1', cluster }, directory)
        await saveSettings(kept, settingsPath)
        await rememberTaken(dirname(settingsPath), found)
      } else {
        warn(`The seed on ${device} has a fault and was not applied:`)
        for (const problem of seed.problems.slice(0, 20)) warn(`  ${problem}`)
        fault = `The seed on ${device} has a fault: ${seed.problems[0]}. Correct it and restart the machine; or remove it and restart, to set the machine up by hand.`
        warn(
          'Correct it and restart the machine. Until then it has DHCP on the first network card and belongs to no cluster.',
        )
      }
    }
  }
  const settings = { ...(kept ?? defaults()), hostname: kept?.hostname ?? newName() }
  // After an invalid seed, the machine must not look as if it had been set up.
  if (kept === undefined && fault === undefined) await saveSettings(settings, settingsPath)
  const { cards, problems } = await apply(settings)
  for (const problem of problems) warn(problem)
  const numbered = byNumber(settings, cards)
  if (kept !== undefined && numbered !== settings) await saveSettings(numbered, settingsPath)
  if (isMember) return removeOrder(directory)
  const before = readOrder(directory)
  const order = orderOf(settings, before?.cluster ?? settings.cluster ?? {}, cards)
  await writeOrder({ ...order, ...(fault === undefined ? {} : { fault }) }, directory)
}

/** The menu clears the screen when it starts, and shows this file until the next restart. */
async function leaveNotices(runDirectory: string, notices: readonly string[]): Promise<void> {
  if (notices.length === 0) return
  await mkdir(runDirectory, { recursive: true })
  await writeFile(join(runDirectory, 'seed-notices'), `${notices.join('\n')}\n`, { mode: 0o644 })
}

/** Refers to interfaces by number: a replacement keeps its location and number, but has another MAC address. */
function byNumber(settings: Settings, found: readonly NumberedCard[]): Settings {
  const cards = settings.network.cards.map((card) => {
    const known = card.mac === undefined ? undefined : found.find(({ mac }) => mac === normalMac(card.mac!))
    const { mac: _, ...rest } = card
    // A port of a bond under `cards` would make the stored settings invalid.
    const isPort = settings.network.bonds?.some((bond) => bond.cards.includes(known?.number ?? 0)) === true
    return known === undefined || isPort ? card : { card: known.number, ...rest }
  })
  const isClear = new Set(cards.map(({ card, mac }) => card ?? mac)).size === cards.length
  return isClear && cards.some((card, index) => card !== settings.network.cards[index])
    ? { ...settings, network: { ...settings.network, cards } }
    : settings
}

function defaults(): Settings {
  const result = readSettings({})
  if (!result.ok) throw new Error('the defaults of the settings are not valid')
  return result.settings
}

/** A random host name, because several machines may boot without a seed on one network. */
function newName(): string {
  return `haechi-${randomBytes(3).toString('hex')}`
}
