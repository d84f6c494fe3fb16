/** A test of the image that runs alone, in a lab of its own. */
import type { BundleName } from './bundles.ts'
import type { ImageLab } from './lab.ts'

export interface CaseContext {
  readonly lab: ImageLab
  /** The image, qcow2. */
  readonly image: string
  /** Progress in words. */
  readonly log: (line: string) => void
  /** What is random follows from it. */
  readonly seed: number
  /** How often a case does what it does again and again; it has a number of its own when nobody says. */
  readonly runs: number | undefined
  /** Files of what the case has asked for. */
  readonly bundles: Readonly<Partial<Record<BundleName, string>>>
}

export interface Case {
  readonly name: string
  /** What is tested, in one line. */
  readonly about: string
  /** Update bundles and the installation medium, where it needs them; they are made before it begins. */
  readonly needs?: readonly BundleName[]
  /** Its machines' clocks are not slowed down (`../lab/slow-clock.ts`): it mostly waits for their timers. */
  readonly isRealTime?: true
  /** Gives its result in one line. @throws Error when the test fails. */
  readonly run: (context: CaseContext) => Promise<string>
}
