/** The requests of one event. Their times, visitors and URLs follow from its seed, so every system gets the same. */
import { connect } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { monotonicMs } from '../measure/clock.ts'
import { seededRandom } from '../measure/random.ts'
import { Browser, noReply, patienceMs, type Reply } from './browser.ts'
import type { DrawnEvent } from './draw.ts'
import { polledPath, type RequestRecord } from './records.ts'
import { clientAddresses, vip, type Site } from './sites.ts'

/** All visitors sign in within this time, which is shorter than the lead of any event. */
const signInMs: number = 1000
/** During machine events, new clients come this often. It is the resolution of the outage. */
const newClientEveryMs: number = 50

const addressOf = (number: number): string => clientAddresses[number % clientAddresses.length]!
/** Three of four browsers offer HTTP/2. */
const browserOf = (site: Site, number: number): Browser =>
  new Browser(site, addressOf(number), Math.floor(number / 2) % 4 !== 0)

/** The shares of a site's requests. The rest are page views of signed-in visitors. */
function sharesOf({ name }: DrawnEvent): { newClients: number; forms: number; polls: number } {
  if (name === 'polled-url') return { newClients: 0.02, forms: 0.02, polls: 0.92 }
  return { newClients: 0.1, forms: name.startsWith('reload') ? 0.6 : 0.2, polls: 0.1 }
}

function greetDatabase(site: Site, localAddress: string): Promise<Reply> {
  return new Promise((resolve) => {
    const socket = connect({ host: vip, port: site.port, localAddress, signal: AbortSignal.timeout(patienceMs) })
    socket.on('error', () => {}).on('close', () => resolve(noReply))
    socket.once('data', (greeting: Buffer) => {
      resolve({ status: 200, server: greeting.toString() })
      socket.end()
    })
  })
}

export class Traffic {
  readonly #event: DrawnEvent
  readonly #startMs: number = monotonicMs()
  readonly #requests: Promise<void>[] = []
  readonly #onRecord: (record: RequestRecord) => void
  readonly #browsers: Browser[] = []
  #isStopped: boolean = false

  constructor(event: DrawnEvent, onRecord: (record: RequestRecord) => void) {
    this.#event = event
    this.#onRecord = onRecord
    for (const [i, site] of event.sites.filter(({ limit }) => limit === undefined).entries()) {
      const random = seededRandom(event.seed + i)
      void (site.software === 'database' ? this.#connectToDatabase(site, random) : this.#visit(site, random))
    }
    if (event.kind === 'machines') void this.#probe(event.sites[0]!)
  }

  /** Waits for the requests in flight. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await Promise.all(this.#requests)
    for (const browser of this.#browsers) browser.close()
  }

  /** Waits until that time after the start. False if the traffic has stopped. */
  async #reach(offsetMs: number): Promise<boolean> {
    await delay(Math.max(0, this.#startMs + offsetMs - monotonicMs()))
    return !this.#isStopped
  }

  #record(site: Site, visitor: number | undefined, path: string, reply: Promise<Reply>): void {
    const sentMs = monotonicMs()
    this.#requests.push(
      reply.then((got) => this.#onRecord({ site: site.name, visitor, path, sentMs, doneMs: monotonicMs(), ...got })),
    )
  }

  #newClient(site: Site, number: number): void {
    const browser = browserOf(site, number)
    const reply = browser.fetch('/page').finally(() => browser.close())
    this.#record(site, undefined, '/page', reply)
  }

  async #visit(site: Site, random: () => number): Promise<void> {
    const { rate, number, kind } = this.#event
    const count = kind === 'servers' ? Math.max(20, 3 * rate) : 20
    const browsers = Array.from({ length: count }, (_, i) => browserOf(site, i))
    this.#browsers.push(...browsers)
    const signIns: Promise<Reply>[] = []
    for (const [i, browser] of browsers.entries()) {
      if (!(await this.#reach((i * signInMs) / count))) return
      signIns.push(browser.fetch('/login'))
      this.#record(site, i, '/login', signIns[i]!)
    }
    // A second request without the cookie could reach the other server.
    await Promise.all(signIns)
    const { newClients, forms, polls } = sharesOf(this.#event)
    for (let i = 0; await this.#reach(signInMs + ((i + random()) * 1000) / rate); i++) {
      const [choice, visitor] = [random(), Math.floor(random() * count)]
      const browser = browsers[visitor]!
      if (choice < newClients) this.#newClient(site, i)
      else if (choice < newClients + forms) {
        const path = `/form?id=${number}-${site.name}-${i}`
        this.#record(site, visitor, path, browser.fetch(path, 'item=1'))
      } else {
        const path = choice < newClients + forms + polls ? polledPath : '/page'
        this.#record(site, visitor, path, browser.fetch(path))
      }
    }
  }

  async #connectToDatabase(site: Site, random: () => number): Promise<void> {
    const rate = this.#event.kind === 'machines' ? 3 : this.#event.rate
    for (let i = 0; await this.#reach(((i + random()) * 1000) / rate); i++)
      this.#record(site, undefined, '', greetDatabase(site, addressOf(i)))
  }

  async #probe(site: Site): Promise<void> {
    for (let i = 0; await this.#reach(i * newClientEveryMs); i++) this.#newClient(site, i)
  }
}
