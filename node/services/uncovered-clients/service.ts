/** Reports listeners that refuse clients with a valid chain, because no revocation list covers their certificates. */
import { certificatesMessages } from '../../../messages/en/certificates.ts'
import { coded } from '../../../messages/message.ts'
import type { EffectiveDocument } from '../../config/schema/document.ts'
import type { NodeTrouble } from '../../observe/report.ts'
import type { UncoveredChannel, UncoveredClient } from '../../traffic/proxy/tls/uncovered-clients.ts'
import type { Service, ServiceContext } from '../context.ts'

/** How long a refusal counts. With less, a client that retries every few minutes would raise an alarm each time. */
const lastsMs = 15 * 60_000
const maxTroubles = 20

export class UncoveredClientsService implements Service {
  /** The last refusal of each listener. */
  readonly #refusals = new Map<string, { readonly client: UncoveredClient; readonly atMs: number }>()
  readonly #nowMs: () => number

  constructor({ channels }: Pick<ServiceContext, 'channels'>, nowMs = (): number => performance.now()) {
    this.#nowMs = nowMs
    channels.get<UncoveredChannel>('uncovered-clients').onMessage = (_worker, client) =>
      void this.#refusals.set(client.listener, { client, atMs: nowMs() })
  }

  configure({ listeners }: EffectiveDocument): void {
    for (const name of this.#refusals.keys())
      if (!listeners.some((listener) => listener.name === name)) this.#refusals.delete(name)
  }

  troubles(): NodeTrouble[] {
    for (const [name, { atMs }] of this.#refusals) if (this.#nowMs() - atMs >= lastsMs) this.#refusals.delete(name)
    return [...this.#refusals.values()]
      .slice(0, maxTroubles)
      .map(({ client: { listener, ...names } }) => ({
        condition: 'crl-missing',
        object: listener,
        severity: 'critical',
        ...coded('detail', certificatesMessages.clientUncovered(names)),
      }))
  }
}
