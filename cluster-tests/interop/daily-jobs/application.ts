/** What the daily jobs need to know about an application. */
import type { Owner } from '../programs.ts'
import type { Workday } from './workday.ts'

export interface Application {
  /** The application's name, which is also the first label of its host name. */
  readonly name: string
  /** The WAF profile that an operator would choose for it. */
  readonly profile?: string
  /** How often its jobs are done before the review. Default: once. */
  readonly detectDays?: number
  /** Programs and files, for `testWith`. */
  readonly needs: readonly string[]
  /** Installs and starts it on loopback for the public URL `origin`. Resolves with its port. */
  start(owner: Owner, origin: string): Promise<number>
  /** The jobs by title. They run in order, and each throws unless the application has done the work. */
  readonly jobs: Readonly<Record<string, (day: Workday) => Promise<void>>>
  /** Real paths with fields that hold no free text. Probes in them must stay blocked. */
  readonly guardedFields: readonly Field[]
  /** Fields that its profile opens. Probes in them must stay blocked on other sites. */
  readonly profileFields?: readonly Field[]
}

export type Field = readonly [place: 'query' | 'form' | 'json', path: string, name: string]

/** The account in every application. */
export const user: string = 'editor'
export const password: string = 'Daily-jobs-4711'

/** The path of a program from conda-forge. */
export function condaProgram(name: string): string {
  return `${process.env['HAECHI_APPLICATION_PROGRAMS'] ?? '/opt/daily-jobs/bin'}/${name}`
}
