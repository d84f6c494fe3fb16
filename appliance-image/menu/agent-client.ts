/** The menu's client for the agent (`../agent`). */
import { messageAt } from '../../messages/message.ts'
import { ConnectionFailed, request } from '../../node/cli/core/client.ts'
import { effectiveCards } from '../settings/interfaces.ts'
import type { CardSettings, Settings } from '../settings/schema.ts'
import { shownGateway, withAddressing } from './addressing.ts'
import type { MachineFacts } from './facts.ts'
import type { CardChoice } from './menu.ts'

/** Which card: its number counted from 1, and its MAC address. */
export interface Place {
  readonly index: number
  readonly mac: string
}

/** All methods reject with an `Error` whose message can be shown to the user. */
export interface Agent {
  facts(): Promise<MachineFacts>
  settings(): Promise<Settings>
  card(name: string, place: Place): Promise<CardChoice>
  /** Applies the settings on trial, and returns when the trial ends. */
  tryNetwork(choice: CardChoice, place: Place): Promise<number>
  ask<T>(method: 'GET' | 'POST' | 'PUT', path: string, body?: unknown): Promise<T>
}

/** The parts of its status that are shown; `../../node/operations/updates/agent.ts` has all of it. */
interface Status {
  readonly slot: string
  readonly otherVersion: string
  readonly refusal: string
  readonly rollback?: { readonly obstacle: string }
  readonly signingKey?: string
  readonly installation: {
    readonly state: 'none' | 'running' | 'done' | 'failed'
    readonly version: string
    readonly percent: number
    readonly text: string
  }
  readonly update: {
    readonly version: string
    readonly state: 'installed' | 'on-trial' | 'good' | 'unfit' | 'rolled-back'
    readonly reason: string
    readonly hadProved?: true
    readonly wasWithdrawn?: true
  } | null
}

export interface SettingsView {
  readonly settings: Settings
  /** Messages about the settings that could not be applied. */
  readonly problems: readonly string[]
  readonly trialRemainingMs: number | null
}

/** Long enough to build a support bundle. */
const longestMs = 10 * 60_000

export function openAgent(socketPath: string): Agent {
  async function ask<T>(method: string, path: string, body?: unknown, timeoutMs = longestMs): Promise<T> {
    try {
      const answer = await request({ socketPath }, { method, path, timeoutMs, ...(body === undefined ? {} : { body }) })
      if (answer.status < 400) return answer.body as T
      throw new Error(
        (answer.body as { message?: string } | undefined)?.message ?? `the agent responded with ${answer.status}`,
      )
    } catch (error) {
      if (error instanceof ConnectionFailed && (error.code === 'ENOENT' || error.code === 'ECONNREFUSED'))
        throw new Error('it is not running', { cause: error })
      throw error
    }
  }
  const look = <T>(path: string): Promise<T> => ask<T>('GET', path, undefined, 15_000)

  return {
    async facts() {
      const status = await look<Status>('/status')
      const { settings, trialRemainingMs } = await look<SettingsView>('/settings')
      return {
        isShellEnabled: settings.shell.enabled,
        needsSignIn: settings.menu.signIn,
        trialUntilEpochMs: untilEpochMs(trialRemainingMs),
        update: updateFacts(status),
      }
    },
    settings: async () => (await look<SettingsView>('/settings')).settings,
    async card(name, place) {
      const { network } = (await look<SettingsView>('/settings')).settings
      const card = network.cards.find((one) => isCard(one, place))
      const isFirst = effectiveCards(network).some((one) => isCard(one, place))
      return {
        card: name,
        dhcp: card === undefined ? isFirst : (card.dhcp ?? card.addresses.length === 0),
        addresses: card?.addresses ?? [],
        gateway: shownGateway(card),
        dns: network.dns,
      }
    },
    async tryNetwork(choice, place) {
      const { settings } = await look<SettingsView>('/settings')
      const { trialRemainingMs } = await ask<SettingsView>('PUT', '/settings', withCard(settings, choice, place))
      // Unchanged settings start no trial.
      return untilEpochMs(trialRemainingMs) ?? 0
    },
    ask,
  }
}

/** The agent reports a duration, because it uses a monotonic clock. */
export const untilEpochMs = (remainingMs: number | null): number | null =>
  remainingMs === null ? null : Date.now() + remainingMs

export function updateFacts(status: Status): MachineFacts['update'] {
  const { slot, otherVersion, refusal, installation, update, rollback, signingKey = '' } = status
  const isRunning = installation.state === 'running'
  const gaveUp =
    update?.state === 'unfit' || (update?.state === 'rolled-back' && update.wasWithdrawn !== true)
      ? `${update.version}: ${update.reason}`
      : ''
  return {
    slot,
    otherVersion,
    rollbackObstacle: rollback === undefined ? '' : messageAt(rollback, 'obstacle'),
    signingKey,
    refusal,
    activity: isRunning
      ? `${installation.version}: ${installation.text}`
      : update?.state === 'on-trial'
        ? `${update.version}: ${update.reason}`
        : '',
    percent: isRunning ? installation.percent : null,
    hasFallenBack: update?.state === 'rolled-back' && update.hadProved === true,
    failure: installation.state === 'failed' ? `${installation.version}: ${installation.text}` : gaveUp,
  }
}

/** Matches an interface in the settings by number or MAC address. */
const isCard = ({ card, mac }: CardSettings, place: Place): boolean =>
  card === place.index || mac?.toLowerCase().replaceAll('-', ':') === place.mac

/** Applies the form's values to one interface, and keeps settings that the form does not show. */
export function withCard(settings: Settings, choice: CardChoice, place: Place): Settings {
  const { cards } = settings.network
  const old = cards.find((card) => isCard(card, place))
  const card = withAddressing<CardSettings>(old ?? { card: place.index, addresses: [], routes: [] }, choice)
  // The first interface uses DHCP by default, and must keep it when another one is added.
  const others = effectiveCards(settings.network).filter((one) => !isCard(one, place))
  return {
    ...settings,
    network: {
      ...settings.network,
      dns: [...choice.dns],
      cards: [...others, card].sort((a, b) => (a.card ?? 99) - (b.card ?? 99)),
    },
  }
}
