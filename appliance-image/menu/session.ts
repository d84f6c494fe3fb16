/** Runs the menu on one terminal: reads keys, polls the machine and updates the screen. */
import { difference, type Picture, type Size } from './canvas.ts'
import { type Key, keysOf, nothingPending, settled } from './keys.ts'
import type { Machine } from './machine.ts'
import { clockSet, ended, firstModel, type Language, looked, pressed, type Step, type Task } from './menu.ts'
import { picture } from './screens.ts'

/** What the session needs of a terminal. */
export interface Tty {
  size(): Size
  write(text: string): void
  /** True for the local screen, where the kernel also prints and redrawing is cheap. */
  readonly isLocal: boolean
}

export interface Session {
  input(text: string): void
  /** Call after a resize, or after another program has written to the terminal. */
  redraw(): void
  close(): void
}

/** A user counts as present for this long after the last key press. */
const attendedMs = 5 * 60_000
const lookMs = { attended: 2000, alone: 15_000 } as const
/** An arrow key's sequence arrives within this time even on a slow line. After it, Escape is a key of its own. */
const escapeMs = 100
/** A key that starts a task needs this much silence first. Otherwise it may be another machine's output on a serial cable. */
const deliberateMs = 150
/** These tasks change nothing, restore the old settings, or follow the machine's typed name. */
const needsNoPause: ReadonlySet<Task['kind']> = new Set([
  'read-network',
  'read-links',
  'read-seed',
  'revert-network',
  'factoryReset',
  'serveAlone',
])
const repaintMs = 60_000
/** The smallest change that counts as a clock step, as when a new machine first gets the time. Less is slewing. */
const clockStepMs = 1000

export function openSession(tty: Tty, machine: Machine, language: Language, now: () => number = Date.now): Session {
  let model = firstModel(language, !tty.isLocal, now())
  let shown: Picture | undefined
  let pending = nothingPending
  let inputMs = -Infinity
  let paintedMs = performance.now()
  let escape: NodeJS.Timeout | undefined
  let next: NodeJS.Timeout | undefined
  let isLooking = false
  let isOpen = true
  let aheadMs = now() - performance.now()

  /** The wall-clock time. */
  function time(): number {
    const epochMs = now()
    const setByMs = epochMs - performance.now() - aheadMs
    if (Math.abs(setByMs) > clockStepMs) {
      aheadMs += setByMs
      model = clockSet(model, setByMs)
    }
    return epochMs
  }

  function draw(): void {
    if (!isOpen) return
    if (tty.isLocal && performance.now() - paintedMs > repaintMs) shown = undefined
    if (shown === undefined) paintedMs = performance.now()
    const wanted = picture(model, tty.size())
    const text = difference(shown, wanted, tty.size())
    shown = wanted
    if (text !== '') tty.write(text)
  }

  function take(step: Step): void {
    model = step.model
    draw()
    if (step.task === undefined) return
    void machine.carryOut(step.task).then((outcome) => {
      take(ended(model, outcome))
      look()
    })
  }

  const isAttended = (): boolean => performance.now() - inputMs < attendedMs

  function look(): void {
    if (isLooking || !isOpen) return
    isLooking = true
    clearTimeout(next)
    void machine.look(isAttended()).then((facts) => {
      isLooking = false
      model = looked(model, facts, time())
      draw()
      if (isOpen) next = setTimeout(look, isAttended() ? lookMs.attended : lookMs.alone)
    })
  }

  function press(keys: readonly Key[], isDeliberate: boolean): void {
    for (const key of keys) {
      const { kind } = model.page
      const step = pressed(looked(model, undefined, time()), key)
      if (step.task !== undefined && !isDeliberate && !needsNoPause.has(step.task.kind)) continue
      if (key === 'redraw' || (key === 'enter' && kind === 'home')) shown = undefined
      take(step)
    }
  }

  // Redraw every second only while a countdown is shown.
  const second = setInterval(() => {
    if (model.page.kind !== 'trial') return
    model = looked(model, undefined, time())
    draw()
  }, 1000)

  draw()
  look()
  return {
    input(text) {
      const wasAttended = isAttended()
      const quietMs = performance.now() - inputMs
      inputMs = performance.now()
      clearTimeout(escape)
      const read = keysOf(pending, text)
      pending = read.pending
      press(read.keys, quietMs >= deliberateMs && (text.length === 1 || text === '\r\n'))
      if (pending.text !== '') {
        escape = setTimeout(() => {
          const late = settled(pending)
          pending = late.pending
          press(late.keys, true)
        }, escapeMs)
      }
      if (!wasAttended) look()
    },
    redraw() {
      shown = undefined
      draw()
    },
    close() {
      isOpen = false
      clearTimeout(escape)
      clearTimeout(next)
      clearInterval(second)
    },
  }
}
