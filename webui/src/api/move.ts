/**
 * When this page's node fails, the page moves to another node's console and keeps its location, its draft and, by a
 * pass from the node, its session. Everything needed is loaded beforehand, because nothing can be loaded then.
 */
import type {
  ClusterOverview,
  ConfigView,
  ConfigurationDocument,
  SessionInfo,
} from '../../../node/api/contract/types.ts'
import { call, whenReady } from './client.ts'
import { isOverdue } from './live.ts'

/** Grace period before a closed connection counts as a failed node. */
const patienceMs = 150
const answerMs = 600
const againMs = 300
const soonMs = 100
/** Maximum URL length in characters; browsers truncate longer ones. */
const longestAddress = 1_000_000
const prefix = '#continue='

let pass = ''
/** Stores the pass that continues the session on another node. It is valid for a minute, from this client only. */
export function rememberPass(next: string): void {
  pass = next
}

interface Luggage {
  readonly pass: string
  /** The node that the page moved from. */
  readonly from: string
  readonly draft: { readonly revision: number; readonly document: ConfigurationDocument } | null
  /** The configuration as text that is being edited. */
  readonly text?:
    | { readonly revision: number; readonly begun?: ConfigurationDocument; readonly text: string }
    | undefined
}

/** `apiAddress` may be an origin or `host:port`. */
function originOf(apiAddress: string): string {
  return /^https?:\/\//.test(apiAddress) ? apiAddress.replace(/\/$/, '') : `${location.protocol}//${apiAddress}`
}

/** The console of another node, at the same page. */
export const consoleOf = (apiAddress: string): string => originOf(apiAddress) + location.pathname

/** The consoles to move to. None unless opened at the node's own address: any other address fails over by itself. */
function otherConsoles({ nodes }: ClusterOverview): string[] {
  const own = nodes.find(({ self }) => self)
  if (own === undefined || originOf(own.apiAddress) !== location.origin) return []
  return nodes
    .filter((node) => !node.self && node.apiAddress !== '' && node.reachable)
    .map((node) => originOf(node.apiAddress))
}

let named: ReadonlySet<string> | undefined
/** Only nodes of the first overview: the page's security policy names them, and blocks those that joined later. */
export function rememberConsoles({ nodes }: ClusterOverview): void {
  named ??= new Set(nodes.map(({ apiAddress }) => originOf(apiAddress)))
}

/** While this node is unreachable, finds a reachable console and moves there with `pack()`. `signal` aborts it. */
export async function goOnElsewhere(
  overview: ClusterOverview,
  pack: () => Pick<Luggage, 'draft' | 'text'>,
  signal: AbortSignal,
): Promise<void> {
  const others = otherConsoles(overview)
  if (others.length === 0 || pass === '') return
  // An opaque cross-origin response counts as reachable. An untrusted certificate does not.
  const answers = async (origin: string): Promise<string> => {
    // The security policy cannot list IPv6 addresses, so they cannot be probed. Rely on the last overview.
    if (origin !== location.origin && (origin.includes('[') || named?.has(origin) !== true)) return origin
    await fetch(`${origin}/api/v1/health`, {
      mode: 'no-cors',
      cache: 'no-store',
      credentials: 'omit',
      signal: AbortSignal.any([signal, AbortSignal.timeout(answerMs)]),
    })
    return origin
  }
  const found = (promise: Promise<string>): Promise<string> => promise.catch(() => '')
  // A closed connection is stronger evidence than a silent one, which a busy machine or browser also causes.
  const wanted = isOverdue() ? 2 : 1
  if (wanted === 1) await pause(patienceMs)
  for (let silences = 0; !signal.aborted;) {
    const [isBack, other] = await Promise.all([
      found(answers(location.origin)),
      found(Promise.any(others.map(answers))),
    ])
    silences = isBack === '' ? silences + 1 : 0
    if (silences >= wanted && other !== '' && !signal.aborted) {
      const address = `${other}${location.pathname}${location.search}${prefix}${await packed({ pass, from: overview.self, ...pack() })}`
      // Do not move automatically if the draft is too large for the URL.
      if (address.length <= longestAddress) {
        sayWhereFrom()
        moving = true
        location.replace(address)
      }
      return
    }
    await pause(silences > 0 ? soonMs : againMs)
  }
}

/** Sends the referrer, which is otherwise suppressed: the other node accepts the pass only from a console. */
function sayWhereFrom(): void {
  const meta = document.createElement('meta')
  meta.name = 'referrer'
  meta.content = 'origin'
  document.head.append(meta)
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

async function packed(luggage: Luggage): Promise<string> {
  const stream = new Blob([JSON.stringify(luggage)]).stream().pipeThrough(new CompressionStream('deflate-raw'))
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer())
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''))
    .replaceAll('+', '-')
    .replaceAll('/', '_')
    .replaceAll('=', '')
}

let arrived: Luggage | undefined
let moving = false

/** Continues the session after a move to this node. Undefined: the page did not move, or the pass is invalid. */
export async function arrive(): Promise<SessionInfo | undefined> {
  if (!location.hash.startsWith(prefix)) return undefined
  const text = location.hash.slice(prefix.length).replaceAll('-', '+').replaceAll('_', '/')
  history.replaceState(null, '', location.pathname + location.search)
  try {
    const bytes = Uint8Array.from(atob(text), (character) => character.charCodeAt(0))
    const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate-raw'))
    const luggage = (await new Response(stream).json()) as Luggage
    const session = await whenReady(() =>
      call<SessionInfo>('POST', '/session/continue', { body: { pass: luggage.pass, from: document.referrer } }),
    )
    // Accept the draft only after the pass is verified: anyone can craft such a link, and it replaces the local draft.
    arrived = luggage
    return session
  } catch {
    // The user has to sign in. The draft remains in the tab's storage for the previous node.
    return undefined
  }
}

/** The node that this page moved from; empty if it was opened here. */
export const leftNode = (): string => arrived?.from ?? ''

interface Carried {
  readonly draft: { readonly base: ConfigView; readonly document: ConfigurationDocument } | undefined
  readonly text:
    | { readonly base: ConfigView; readonly begun?: ConfigurationDocument; readonly text: string }
    | undefined
}

/** The edits that moved with the page, and their base revisions. Returns them only once. Throws ApiFailure. */
export async function carriedWork(): Promise<Carried | undefined> {
  const { draft = null, text } = arrived ?? {}
  arrived = undefined
  if (draft === null && text === undefined) return undefined
  const baseOf = (revision: number): Promise<ConfigView> =>
    call<ConfigView>('GET', `/config/revisions/${Number(revision)}`)
  return {
    draft: draft === null ? undefined : { base: await baseOf(draft.revision), document: draft.document },
    text:
      text === undefined
        ? undefined
        : {
            base: await baseOf(text.revision),
            ...(text.begun === undefined ? {} : { begun: text.begun }),
            text: String(text.text),
          },
  }
}

/** Whether the page is leaving for another node's console, with the draft. */
export const isMoving = (): boolean => moving
