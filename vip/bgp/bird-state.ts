/** Parses the status output of the control socket of BIRD, the BGP daemon. */
import { protocolName, type BirdNeighbor } from './bird-config.ts'

export interface RouterState {
  readonly name: string
  /** The router's address. Empty for an unnumbered session to which no router has connected. */
  readonly address: string
  /** BIRD's BGP state in lower case: `established`, `active`, `connect`, `idle`, `passive`, … */
  readonly state: string
  /** `none`: BFD is off, or there is no BFD session with this router. */
  readonly bfd: 'up' | 'down' | 'none'
  /** The number of VIP routes exported to this router. */
  readonly routes: number
  /** The address families of those routes. */
  readonly families: readonly (4 | 6)[]
  /** Why the session is not up, or empty. */
  readonly error: string
}

/** Splits a reply into lines and strips BIRD's reply codes. Lines look like `1002-text`, ` text` or `0000 text`. */
export function replyLines(text: string): string[] {
  return text.split('\n').map((line) => (/^\d{4}[- ]/.test(line) ? line.slice(5) : line.slice(1)))
}

interface Protocol {
  readonly name: string
  readonly state: string
  readonly fields: ReadonlyMap<string, string>
  readonly routes: number
  readonly families: readonly (4 | 6)[]
}

/** Parses `show protocols all`. */
function protocols(text: string): Protocol[] {
  const found: { name: string; state: string; fields: Map<string, string>; routes: number; families: (4 | 6)[] }[] = []
  let channel: 4 | 6 = 4
  for (const line of replyLines(text)) {
    const head = /^(router_\d+(?:_\d+)?)\s+BGP\s+\S+\s+\S+/.exec(line)
    const current = found.at(-1)
    if (head !== null) found.push({ name: head[1]!, state: '', fields: new Map(), routes: 0, families: [] })
    else if (/^\S+\s+[A-Z]\S*\s+\S+\s+(up|down|start|stop|flush)\s/.test(line))
      found.push({ name: '', state: '', fields: new Map(), routes: 0, families: [] })
    else if (/^\s*Channel ipv[46]/.test(line)) channel = line.includes('ipv6') ? 6 : 4
    else if (current !== undefined) {
      const field = /^\s*([A-Z][A-Za-z ]*?):\s+(.*?)\s*$/.exec(line)
      if (field === null) continue
      const exported = field[1] === 'Routes' ? /(\d+) exported/.exec(field[2]!) : null
      if (Number(exported?.[1]) > 0) current.families.push(channel)
      if (exported !== null) current.routes += Number(exported[1])
      else if (field[1] === 'BGP state') current.state = field[2]!.toLowerCase()
      else if (!current.fields.has(field[1]!)) current.fields.set(field[1]!, field[2]!)
    }
  }
  return found.filter(({ name }) => name !== '')
}

/** Parses `show bfd sessions`: for each address, whether its session is up. */
function bfdSessions(text: string): Map<string, boolean> {
  const sessions = new Map<string, boolean>()
  for (const line of replyLines(text)) {
    const session = /^\s*([0-9a-f.:]+)\s+(\S+)\s+(Up|Down|Init|AdminDown)\s/.exec(line)
    if (session !== null) sessions.set(session[1]!, session[3] === 'Up')
  }
  return sessions
}

/**
 * Returns the state of each neighbor.
 * @param shown the reply to `show protocols all`
 * @param bfd the reply to `show bfd sessions`
 */
export function routerStates(neighbors: readonly BirdNeighbor[], shown: string, bfd: string): RouterState[] {
  const known = protocols(shown)
  const sessions = bfdSessions(bfd)
  return neighbors.map((neighbor, index) => {
    const own = protocolName(index)
    const mine = known.filter(({ name }) => name === own || name.startsWith(`${own}_`))
    const protocol = mine.find(({ state }) => state === 'established') ?? mine.at(-1)
    const address = protocol?.fields.get('Neighbor address') ?? neighbor.address ?? ''
    const up = sessions.get(address.replace(/%.*/, ''))
    const state = protocol?.state ?? ''
    return {
      name: neighbor.name,
      address,
      state: state === '' ? 'down' : state,
      bfd: up === undefined ? 'none' : up ? 'up' : 'down',
      routes: state === 'established' ? protocol!.routes : 0,
      families: state === 'established' ? protocol!.families : [],
      error: state === 'established' ? '' : (protocol?.fields.get('Last error') ?? ''),
    }
  })
}
