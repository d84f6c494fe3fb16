/** `haechi top`: traffic, errors, latency, who holds the VIPs and which members are down, live. */
import type { Command } from 'commander'
import type { ClusterOverview } from '../../api/contract/types.ts'
import { Connection } from '../core/connection.ts'
import type { CommandContext, GlobalOptions } from '../core/context.ts'
import type { Screen } from '../core/screen.ts'
import { exit, Failure } from '../core/terminal.ts'
import { columnsOf, firstView, frame, matching, tables, type Trouble, type View } from './frame.ts'

const everyMs = 1000
/** Response timeout, after which another node is tried. */
const maxWaitMs = 1500
/** The status of thousands of pools has megabytes. */
const waitPerPoolMs = 1

export function addTopCommand(program: Command, context: CommandContext): void {
  const { terminal } = context
  program
    .command('top')
    .description('full-screen live status: traffic, errors, latency, VIPs and members that are down')
    .action(async (_options: unknown, command: Command) => {
      if (terminal.openScreen === undefined || command.optsWithGlobals<GlobalOptions>().json === true) {
        throw new Failure('haechi top needs a terminal', exit.usage, 'For scripts: haechi status --json')
      }
      let api = await context.connect(command)
      // Before full-screen mode, so that a connection error is printed normally.
      const first = await api.call<ClusterOverview>('GET', '/status')
      await watch(terminal.openScreen(), first, async (last) => {
        try {
          return await readStatus(api, last)
        } catch (error) {
          if (!(error instanceof Failure)) throw error
          const other = await another(api, last, () => context.connect(command))
          if (other === undefined) throw error
          api = other.api
          return other.overview
        }
      })
    })

  async function watch(
    screen: Screen,
    first: ClusterOverview,
    read: (last: ClusterOverview) => Promise<ClusterOverview>,
  ): Promise<void> {
    let overview = first
    let view = firstView
    let trouble: Trouble | undefined
    let isOver = false
    let wake: () => void = () => undefined
    const draw = () => screen.show(frame(terminal, overview, view, screen.size(), trouble, Date.now()))
    screen.onResize(draw)
    screen.onKey((key) => {
      isOver ||= quits(view, key)
      if (isOver) return wake()
      view = pressed(view, key, screen.size().rows, matching[view.table](overview, view).length)
      draw()
    })
    try {
      while (!isOver) {
        draw()
        await new Promise<void>((resolve) => {
          const timer = setTimeout(resolve, everyMs)
          wake = () => {
            clearTimeout(timer)
            resolve()
          }
        })
        if (isOver) break
        // The user can also quit while a request is pending.
        const quit = new Promise<undefined>((resolve) => (wake = () => resolve(undefined)))
        try {
          overview = (await Promise.race([read(overview), quit])) ?? overview
          trouble = undefined
        } catch (error) {
          if (!(error instanceof Failure)) throw error
          trouble = { text: error.message, sinceEpochMs: trouble?.sinceEpochMs ?? Date.now() }
        }
      }
    } finally {
      screen.close()
    }
  }
}

const readStatus = (api: Connection, last: ClusterOverview): Promise<ClusterOverview> =>
  api.call<ClusterOverview>('GET', '/status', { timeoutMs: maxWaitMs + last.pools.length * waitPerPoolMs })

/** Another responding node: at the cluster's last known addresses with the same sign-in, or on this machine. */
async function another(
  api: Connection,
  last: ClusterOverview,
  connect: () => Promise<Connection>,
): Promise<{ readonly api: Connection; readonly overview: ClusterOverview } | undefined> {
  const { target } = api
  const others =
    'socketPath' in target
      ? [connect]
      : last.nodes
          .filter((node) => !node.self && node.apiAddress !== '')
          .map((node) => async () => {
            const url = `${new URL(target.url).protocol}//${node.apiAddress.replace(/^https?:\/\//, '')}`
            return new Connection([{ ...target, url }])
          })
  for (const other of others) {
    try {
      const found = await other()
      return { api: found, overview: await readStatus(found, last) }
    } catch (error) {
      if (!(error instanceof Failure)) throw error
    }
  }
  return undefined
}

/** Escape clears a search before it quits. */
export function quits({ isTyping, search }: View, key: string): boolean {
  return key === 'interrupt' || (!isTyping && (key === 'q' || (key === 'escape' && search === '')))
}

function typed(view: View, key: string): View {
  if (key === 'return' || key === 'enter') return { ...view, isTyping: false }
  if (key === 'backspace') return { ...view, skipped: 0, search: view.search.replace(/.$/u, '') }
  const character = key === 'space' ? ' ' : key
  return /^\P{C}$/u.test(character) ? { ...view, skipped: 0, search: view.search + character } : view
}

/** Returns the view after a key press. `rows` is the screen height, and `count` the number of table rows. */
export function pressed(view: View, key: string, rows: number, count: number): View {
  if (key === 'escape') return { ...view, skipped: 0, search: '', isTyping: false }
  if (view.isTyping) return typed(view, key)
  const scrolled = (by: number): View => ({ ...view, skipped: Math.max(0, Math.min(count - 1, view.skipped + by)) })
  const sorted = (by: number): View => {
    const columns = columnsOf[view.table].length
    return {
      ...view,
      skipped: 0,
      isReversed: false,
      sortedBy: { ...view.sortedBy, [view.table]: (view.sortedBy[view.table] + by + columns) % columns },
    }
  }
  switch (key) {
    case 'tab':
      return {
        ...view,
        skipped: 0,
        isReversed: false,
        table: tables[(tables.indexOf(view.table) + 1) % tables.length]!,
      }
    case 'left':
      return sorted(-1)
    case 'right':
      return sorted(1)
    case 'r':
      return { ...view, isReversed: !view.isReversed }
    case 'up':
      return scrolled(-1)
    case 'down':
      return scrolled(1)
    case 'pageup':
      return scrolled(-Math.floor(rows / 2))
    case 'pagedown':
      return scrolled(Math.floor(rows / 2))
    case 'home':
      return { ...view, skipped: 0 }
    case 'end':
      return scrolled(count)
    case '/':
      return { ...view, isTyping: true }
    case 'p':
      return { ...view, skipped: 0, problemsOnly: !view.problemsOnly }
    default:
      return view
  }
}
