/** The response that rules are working on: its own fields, and those that filters have added. Pure. */
import { ascii } from '../http/message/bytes.ts'
import type { LocalReply } from '../http/message/errors.ts'
import { FieldKind, Head } from '../http/message/head.ts'
import type { ResponseValues } from '../variables/scope.ts'

const cacheControl = ascii('cache-control')
const setCookie = ascii('set-cookie')
const protectedNames = [cacheControl, setCookie, ascii('content-type')]

/** Valid until the next `use`. Names are in lower case. */
export class ResponseView implements ResponseValues {
  head!: Head
  /** Set for a local reply, whose `head` has only added fields. */
  reply: LocalReply | undefined
  staticFile = ''
  /** Its overlay holds the fields of `reply`, which is shared and so cannot be edited. */
  readonly #own = new Head(0)
  /** A shared cache must store neither an error nor a login's session. Configured headers are the operator's own. */
  #isProtected = false

  use(head: Head, reply?: LocalReply, staticFile = ''): this {
    const own = this.#own
    this.head = head
    this.reply = reply
    this.staticFile = staticFile
    own.addedLength = 0
    if (reply !== undefined) own.addLines(reply.fields)
    this.#isProtected = reply?.replaceable === undefined && own.findAdded(cacheControl) >= 0
    return this
  }

  get status(): number {
    return this.head.status
  }

  /** The local reply without the fields that rules have removed. */
  get editedReply(): LocalReply {
    const { added, addedLength } = this.#own
    const reply = this.reply!
    return addedLength === reply.fields.length
      ? reply
      : { ...reply, fields: Buffer.from(added.subarray(0, addedLength)) }
  }

  mayEdit(name: Buffer, appends = false): boolean {
    if (!this.#isProtected || this.#own.findAdded(name) < 0) return true
    return (appends && name.equals(setCookie)) || !protectedNames.some((one) => one.equals(name))
  }

  values(name: Uint8Array): string[] {
    const { head } = this
    const values: string[] = []
    for (let field = head.find(name); field >= 0; field = head.find(name, field + 1))
      if (head.kinds[field] !== FieldKind.hopByHop) values.push(head.valueAt(field))
    pushAdded(this.#own, name, values)
    pushAdded(head, name, values)
    return values
  }

  remove(name: Uint8Array): void {
    this.head.removeAll(name)
    this.head.removeAdded(name)
    this.#own.removeAdded(name)
  }
}

function pushAdded(head: Head, name: Uint8Array, values: string[]): void {
  for (let at = head.findAdded(name); at >= 0; at = head.findAdded(name, head.addedLineEnd(at))) {
    let start = at + name.length + 1
    while (head.added[start] === 0x20) start++
    values.push(head.added.toString('latin1', start, head.addedLineEnd(at) - 2))
  }
}
