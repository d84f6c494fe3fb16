/** Checks a password with PAP at the first RADIUS server that responds. */
import { isUtf8 } from 'node:buffer'
import { randomUUID } from 'node:crypto'
import { formatHostPort } from '../../../../consensus/transport/address.ts'
import { durationMs } from '../../../config/values/duration.ts'
import { radiusMessages } from '../messages/radius-en.ts'
import type { Directory } from '../schema.ts'
import { type Check, type Step, unknownUser } from './check.ts'
import { exchange } from './radius-exchange.ts'
import { accessRequest, AttributeType, canEncode, Code, type RadiusResponse } from '../../../base/radius/packet.ts'

type RadiusSettings = NonNullable<Directory['radius']>
type Server = RadiusSettings['servers'][number]

const groupTypes = { 'Filter-Id': AttributeType.filterId, Class: AttributeType.class }
const faultsMessages = {
  timeout: radiusMessages.timeout,
  malformed: radiusMessages.malformed,
  wrongSecret: radiusMessages.wrongSecret,
  unsigned: radiusMessages.unsigned,
}

/** How long a server that failed is tried last. */
const deadTimeMs = 60_000

/** Each attribute is one group. Binary values, such as the Class that Microsoft NPS adds, are skipped. */
function groupsOf({ attributes }: RadiusResponse, groupType: number): string[] {
  const texts = attributes
    .filter(({ type, value }) => type === groupType && isUtf8(value))
    .map(({ value }) => value.toString())
  return [...new Set(texts.filter((text) => /^\P{Cc}+$/u.test(text)))]
}

export class RadiusDirectory {
  readonly #settings: RadiusSettings
  readonly #secret: string
  readonly #onVerified: (() => void) | undefined
  readonly #deadUntilMs = new Map<Server, number>()

  /**
   * @param secret the shared secret, unsealed
   * @param onVerified a server has signed a response with it
   */
  constructor(settings: RadiusSettings, secret: string, onVerified?: () => void) {
    this.#onVerified = onVerified
    this.#settings = settings
    this.#secret = secret
  }

  /** Any authentic response is final: a password that one server rejects is not sent to the next. */
  async check(name: string, password: string): Promise<Check> {
    if (!canEncode(name, password)) {
      const detail = radiusMessages.notEncodable()
      return { result: 'rejected', steps: [{ server: '', step: 'password', ok: false, detail }] }
    }
    const { nasIdentifier, serverTimeout } = this.#settings
    const steps: Step[] = []
    for (const target of this.#serversInOrder()) {
      const server = formatHostPort(target)
      const request = accessRequest(name, password, nasIdentifier, this.#secret)
      const response = await exchange(target, request, this.#secret, durationMs(serverTimeout))
      if ('fault' in response) {
        this.#deadUntilMs.set(target, performance.now() + deadTimeMs)
        const detail =
          response.fault === 'network'
            ? radiusMessages.network({ cause: response.cause })
            : faultsMessages[response.fault]()
        steps.push({ server, step: 'request', ok: false, detail })
        continue
      }
      this.#deadUntilMs.delete(target)
      this.#onVerified?.()
      steps.push({ server, step: 'request', ok: true, detail: radiusMessages.verified() })
      const check = this.#interpret(response, name, server)
      return { ...check, steps: [...steps, ...check.steps] }
    }
    return { result: 'unavailable', steps }
  }

  /**
   * Asks about a user who does not exist, because not all servers know Status-Server (RFC 5997). Never rejects. The last
   * step tells the result.
   */
  async probe(): Promise<Step[]> {
    const { steps } = await this.check(unknownUser, randomUUID())
    return steps.filter(({ step }) => step === 'request')
  }

  #serversInOrder(): Server[] {
    const nowMs = performance.now()
    const rank = (server: Server): number => ((this.#deadUntilMs.get(server) ?? 0) > nowMs ? 1 : 0)
    return this.#settings.servers.toSorted((a, b) => rank(a) - rank(b))
  }

  #interpret(response: RadiusResponse, name: string, server: string): Check {
    if (response.code !== Code.accept) {
      // RFC 2865 §4.4: a client without challenge support treats a challenge as a rejection.
      const detail = response.code === Code.challenge ? radiusMessages.challenged() : radiusMessages.rejected()
      return { result: 'rejected', steps: [{ server, step: 'password', ok: false, detail }] }
    }
    const attribute = this.#settings.groupAttribute
    const groups = groupsOf(response, groupTypes[attribute])
    const detail =
      groups.length > 0 ? radiusMessages.groups({ attribute, groups }) : radiusMessages.noGroups({ attribute })
    return {
      result: 'accepted',
      user: { name, id: name, groups },
      steps: [
        { server, step: 'password', ok: true, detail: radiusMessages.accepted() },
        { server, step: 'groups', ok: true, detail },
      ],
    }
  }
}
