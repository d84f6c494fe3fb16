/** What the translation of one virtual server's iRules reads and gathers. */
import { irulesMessages } from '../../../../../messages/en/irules.ts'
import type { Message } from '../../../../../messages/message.ts'
import type { Part } from '../../../draft/draft.ts'
import { unsupported, type Code } from './code.ts'

export interface DataGroup {
  readonly type: 'string' | 'ip' | 'integer'
  readonly records: readonly { readonly key: string; readonly value: string }[]
  /** Adds the group to the document. @returns the name of the map */
  map?(match: 'exact' | 'prefix' | 'cidr'): string | undefined
}

/** The virtual server. All names that it takes and holds are F5 names. */
export interface Site {
  readonly virtualName: string
  readonly address: string
  readonly port: number
  readonly tls: boolean
  /** The BIG-IP's time zone, if the file names it. */
  readonly timeZone?: string | undefined
  readonly defaultPool?: string | undefined
  /** The pool's name in the document. */
  pool(name: string): string | undefined
  /** A copy of a pool with other settings. Absent if policies also select pools. */
  poolVariant?(name: string, settings: Part): string | undefined
  /** The full names of all pools in the file. */
  poolNames?(): readonly string[]
  /** @param pool its name in the document */
  members?(pool: string): readonly Part[]
  /** The content of an iFile, if it is available and is text. */
  ifile?(name: string): string | undefined
  dataGroup(name: string): DataGroup | undefined
}

interface Position {
  readonly rule: string
  readonly line: number
  /** Without its arguments, which may be secrets. */
  readonly command: string
}

export interface Finding extends Position {
  readonly message: Message
}

export class Scope {
  readonly site: Site
  readonly problems: Finding[] = []
  readonly differences: Finding[] = []
  /** The declarations of the script's data groups, by F5 name. */
  readonly groups: Map<string, { readonly identifier: string; readonly text: string }> = new Map()
  /** The F5 names of the pools that the script looks up at run time. */
  readonly pools: Set<string> = new Set()
  /** Every assignment so far, by variable. */
  readonly writes: Map<string, { readonly event: string; readonly origin: Code['origin'] }[]> = new Map()
  /** Whether each variable is an array. */
  readonly isArray: Map<string, boolean> = new Map()
  /** Other top-level code that commands need. */
  readonly declarations: Set<string> = new Set()
  position: Position = { rule: '', line: 0, command: '' }
  event = ''
  isInLog = false
  /** A rule responds, refuses or selects a pool. */
  decides = false
  hasSelectedPool = false
  /** The rules may change a pool's settings, so the script selects among its copies after all handlers. */
  selectsPoolLast = false
  /** The rules may refuse a request by its path, so the script also tries them on the path's other spellings. */
  triesSpellings = false
  disablesServerTls = false
  /** What `persist add` needs of every pool. */
  persistence: Part | undefined = undefined
  disablesEvents = false
  readsResponseType = false
  rewritesBody = false
  readonly #deferred: { readonly position: Position; readonly check: () => void }[] = []
  readonly #reported = new Set<string>()

  constructor(site: Site) {
    this.site = site
  }

  /** The headers of the current event, as code. */
  get headers(): string {
    this.requireEvent('HTTP_REQUEST', 'HTTP_RESPONSE')
    return this.event === 'HTTP_REQUEST' ? 'request.headers' : 'response.headers'
  }

  requireEvent(...events: readonly string[]): void {
    if (!events.includes(this.event)) unsupported()
  }

  lock(cause: Message): void {
    this.#report(this.problems, cause, `${this.position.line} ${this.position.command}`)
  }

  /** Reported once for each rule. */
  differs(cause: Message): void {
    this.#report(this.differences, cause, '')
  }

  #report(list: Finding[], cause: Message, place: string): void {
    const key = `${this.position.rule} ${place} ${cause.text}`
    if (!this.#reported.has(key))
      list.push({ ...this.position, message: irulesMessages.at({ ...this.position, cause }) })
    this.#reported.add(key)
  }

  /** Runs a check of the current command when all rules have been read. */
  defer(check: () => void): void {
    this.#deferred.push({ position: this.position, check })
  }

  runDeferred(): void {
    for (const { position, check } of this.#deferred) {
      this.position = position
      check()
    }
  }
}
