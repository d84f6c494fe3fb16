/**
 * Header fields that a listener or a route sets and removes, prepared: of a head that is about to be written fields are dropped by
 * marking them, and what is set is appended as bytes that were made when the table came into force.
 */
import { ascii, soundsLike } from '../http/message/bytes.ts'
import { FieldKind, fieldStride, type Head } from '../http/message/head.ts'
import { ByteTemplate, type RequestVariables } from '../http/variables.ts'

interface Field {
  readonly name: string
  readonly value: string
  readonly variables?: boolean
}

export class HeaderEdits {
  /** Lower case: what is removed, and what is set anew. */
  readonly #drops: readonly Uint8Array[]
  readonly #adds: Buffer
  /** The lines that have variables; undefined: there are none. */
  readonly #templates: readonly ByteTemplate[] | undefined
  /** The most bytes that `append` adds. */
  readonly size: number

  constructor(set: readonly Field[], remove: readonly string[]) {
    this.#drops = [...new Set([...remove, ...set.map(({ name }) => name)].map((name) => name.toLowerCase()))].map(ascii)
    this.#adds = ascii(
      set
        .filter(({ variables }) => variables !== true)
        .map(({ name, value }) => `${name}: ${value}\r\n`)
        .join(''),
    )
    // A field name can have a dollar sign.
    const templates = set
      .filter(({ variables }) => variables === true)
      .map(({ name, value }) => new ByteTemplate(`${name.replaceAll('$', () => '$$')}: ${value}\r\n`))
    this.#templates = templates.length === 0 ? undefined : templates
    this.size = templates.reduce((sum, { maxBytes }) => sum + maxBytes, this.#adds.length)
  }

  get usesVariables(): boolean {
    return this.#templates !== undefined
  }

  /** Takes what is removed or set out of a parsed head, before it is written. Framing and routing are never marked. */
  drop(head: Head, buffer: Buffer): void {
    const { kinds, fields, count } = head
    for (let i = 0; i < count; i++) {
      if (kinds[i] !== FieldKind.keep && kinds[i] !== FieldKind.forwardedOther && kinds[i] !== FieldKind.via) continue
      const start = fields[i * fieldStride]!
      const end = fields[i * fieldStride + 1]!
      for (let j = 0; j < this.#drops.length; j++) {
        if (!soundsLike(buffer, start, end, this.#drops[j]!)) continue
        kinds[i] = FieldKind.hopByHop
        break
      }
    }
  }

  /**
   * Adds what is set to a written head, `target[0, length)`, before its empty line.
   * @param variables needed only if `usesVariables`
   * @returns the new length
   */
  append(target: Buffer, length: number, variables: RequestVariables | undefined): number {
    if (this.size === 0) return length
    let end = length - 2 + this.#adds.copy(target, length - 2)
    if (this.#templates !== undefined)
      for (const template of this.#templates) end = template.write(target, end, variables!)
    target[end] = 0x0d
    target[end + 1] = 0x0a
    return end + 2
  }
}

/** Edits of a listener and then of a route; undefined: there are none. What the route says of a name holds. */
export function mergedEdits(listener: EditLists | undefined, route: EditLists | undefined): HeaderEdits | undefined {
  const set = mergedSet(listener, route)
  const remove = [...(listener?.remove ?? []), ...(route?.remove ?? [])]
  return set.length + remove.length === 0 ? undefined : new HeaderEdits(set, remove)
}

/**
 * What answers of Haechi's own get of these edits; undefined: nothing.
 * @param said names in lower case of what such an answer says itself: that holds
 */
export function ownAnswerEdits(
  listener: EditLists | undefined,
  route: EditLists | undefined,
  said: readonly string[],
): HeaderEdits | undefined {
  const set = mergedSet(listener, route).filter(({ name }) => !said.includes(name.toLowerCase()))
  return set.length === 0 ? undefined : new HeaderEdits(set, [])
}

function mergedSet(listener: EditLists | undefined, route: EditLists | undefined): Field[] {
  const own = new Set(
    [...(route?.set ?? []).map(({ name }) => name), ...(route?.remove ?? [])].map((name) => name.toLowerCase()),
  )
  return [...(listener?.set ?? []).filter(({ name }) => !own.has(name.toLowerCase())), ...(route?.set ?? [])]
}

interface EditLists {
  readonly set: readonly Field[]
  readonly remove: readonly string[]
}
