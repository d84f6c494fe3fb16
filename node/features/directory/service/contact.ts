/** The record of an LDAP or RADIUS directory. Nothing that a user types counts against it. */
import { clauses } from '../../../../messages/en/common.ts'
import { CheckedContact } from '../../../observe/dependencies/checked-contact.ts'
import { type Check, failuresOf, isRefusedBind, type Step } from './check.ts'

const hourMs = 3600_000
/** A RADIUS server logs each check as a failed login. */
const checkEveryMs = { ldap: 300_000, radius: 6 * hourMs } as const
/** Refused binds count towards a lockout, and directories forget them well within this time. */
const refusedPauseMs = 4 * hourMs
/** These come before a server has seen anything of the user. */
const ownSteps: ReadonlySet<Step['step']> = new Set(['connect', 'tls', 'bind'])

interface Recorder {
  signIn(check: Check): void
  /** The steps of a request that was Haechi's own. */
  probe(steps: readonly Step[]): void
}

export class DirectoryContact extends CheckedContact {
  #version = 0

  constructor(protocol: keyof typeof checkEveryMs) {
    super(checkEveryMs[protocol])
  }

  override settingsChanged(): void {
    this.#version++
    super.settingsChanged()
  }

  /** For a request that begins now. Its result is dropped if the settings have changed by then. */
  recorder(): Recorder {
    const version = this.#version
    return {
      signIn: (check) => void (version === this.#version && this.#signedIn(check)),
      probe: (steps) => void (version === this.#version && this.#probed(steps)),
    }
  }

  #signedIn({ result, steps }: Check): void {
    const hasResponse = steps.some(({ step, ok }) => ok && (step === 'bind' || step === 'request'))
    if (result === 'accepted') this.succeeded()
    else if (result === 'rejected') {
      if (hasResponse && this.isFailing) this.checkSoon()
    } else if (!hasResponse && steps.every(({ step }) => ownSteps.has(step))) this.#probed(steps)
    else this.checkSoon()
  }

  #probed(steps: readonly Step[]): void {
    if (steps.at(-1)?.ok === true) return this.succeeded()
    const cause = clauses(failuresOf(steps))
    if (steps.some(isRefusedBind)) this.refused(cause, refusedPauseMs)
    else this.failed(cause)
  }
}
