/** The request that rules are working on. Its host and path are read once, until a rule changes them. Pure. */
import { wordBuffer } from '../../../base/bytes/words.ts'
import type { ByteText } from '../http/message/edit-head.ts'
import { maxTargetBytes, type Head } from '../http/message/head.ts'
import { hostNameIn, type Matcher } from '../route/matcher.ts'
import { RequestPath } from '../route/path-rules.ts'
import { isNormal, normalize, pathEndOf, type PathMode } from '../route/path.ts'
import type { RoutePlan } from '../route/plan.ts'
import type { RequestScope, ScopeClient } from '../route/request-scope.ts'

export interface RequestIds {
  readonly requestId: string
}

const textBytes = 1024
const slashPath = Uint8Array.of(0x2f)

/** Valid until the next `use`, or the next use of the matcher's scope. */
export class RequestView {
  readonly scope: RequestScope
  head!: Head
  client!: ScopeClient
  route: RoutePlan | undefined
  ids: RequestIds | undefined
  readonly #mode: PathMode
  readonly #path = new RequestPath()
  #text: ByteText | undefined
  #hasPath = false
  #host: string | undefined
  #scratch: Uint8Array | undefined

  constructor({ scope, mode }: Matcher) {
    this.scope = scope
    this.#mode = mode
  }

  use(head: Head, client: ScopeClient, route?: RoutePlan, ids?: RequestIds): this {
    this.head = head
    this.client = client
    this.route = route
    this.ids = ids
    this.#hasPath = false
    this.#host = undefined
    this.scope.use(head, client, route, ids)
    return this
  }

  /** Call before the path or host is edited. */
  willChange(): void {
    this.scope.keepRouteGroups(this.head)
    this.#hasPath = false
    this.#host = undefined
  }

  /** In lower case, without port and trailing dot. */
  get host(): string {
    return (this.#host ??= hostNameIn(this.head))
  }

  /** Room for one short value. */
  get text(): ByteText {
    return (this.#text ??= { bytes: wordBuffer(textBytes), length: 0 })
  }

  /** The path, if it has only one spelling and needs no escaping. */
  get normalPath(): RequestPath | undefined {
    const { path } = this
    return path?.isPlain === true && (this.#mode !== 'off' || isNormal(path.source, path.start, path.end))
      ? path
      : undefined
  }

  /** The path as routes read it literally; undefined: it is refused. */
  get path(): RequestPath | undefined {
    const path = this.#path
    if (this.#hasPath) return path
    const { buffer, targetStart, targetEnd, targetEmpty } = this.head
    const end = pathEndOf(buffer, targetStart, targetEnd)
    if (targetEmpty) path.set(slashPath, 0, 1, undefined)
    else if (this.#mode === 'off' || isNormal(buffer, targetStart, end)) path.set(buffer, targetStart, end, undefined)
    else {
      const normal = (this.#scratch ??= new Uint8Array(maxTargetBytes))
      const length = normalize(buffer, targetStart, end, normal, this.#mode === 'forward')
      if (length < 0) return undefined
      path.set(normal, 0, length, 0)
    }
    this.#hasPath = true
    return path
  }
}
