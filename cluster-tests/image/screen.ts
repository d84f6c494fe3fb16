/** The menu on a machine's serial port as a person sees it: what the terminal shows, and keys. */
import { setTimeout as delay } from 'node:timers/promises'
import { seenTerminal } from '../../appliance-image/menu/terminal.fixture.ts'
import { Hopeless, waitFor } from '../lab/wait.ts'
import type { Serial } from './serial.ts'
import { dilation } from '../lab/slow-clock.ts'

/** The escape sequence that starts a full redraw. */
const wholeScreen = '\u001b(B\u001b[m'
/** The menu accepts a confirmation only after silence, by its own clock. */
const pauseMs = 500 * dilation

export class Screen {
  readonly #serial: Serial

  constructor(serial: Serial) {
    this.#serial = serial
  }

  /** What it shows now; empty until the menu has drawn something. */
  text(): string {
    const raw = this.#serial.raw()
    const from = raw.lastIndexOf(wholeScreen)
    if (from < 0) return ''
    const terminal = seenTerminal()
    terminal.write(raw.slice(from))
    return terminal.text()
  }

  /** Waits until the screen matches `wanted`, and returns it. @throws Error with the screen on timeout */
  async shows(wanted: RegExp, timeoutMs = 60_000): Promise<string> {
    try {
      return (
        await waitFor(
          `the screen showing ${String(wanted)}`,
          () => {
            const text = this.text()
            return wanted.test(text) ? { text } : undefined
          },
          { timeoutMs, everyMs: 250 },
        )
      ).text
    } catch (error) {
      throw new Hopeless(`${(error as Error).message}\n${this.text()}`, { cause: error })
    }
  }

  /** Presses keys after a pause, as people do. */
  async type(keys: string): Promise<void> {
    await delay(pauseMs)
    this.#serial.type(keys)
  }

  /** Presses keys and waits until the screen matches `wanted`. */
  async press(keys: string, wanted: RegExp, timeoutMs?: number): Promise<string> {
    await this.type(keys)
    return await this.shows(wanted, timeoutMs)
  }
}
