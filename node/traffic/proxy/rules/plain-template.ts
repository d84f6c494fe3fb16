/** The fast way to evaluate the most common templates: bytes that need no escaping are copied, without strings. Pure. */
import { withWords } from '../../../base/bytes/words.ts'
import type { RequestVariableName } from '../../../config/values/variables.ts'
import { ascii, copy } from '../http/message/bytes.ts'
import type { ByteText } from '../http/message/edit-head.ts'
import type { TextTemplate } from '../variables/template.ts'
import type { RequestView } from './request-view.ts'

const nothing = withWords(ascii(''))
const http = ascii('http')
const https = ascii('https')

interface Part {
  readonly variable: RequestVariableName | undefined
  readonly group: number
  readonly bytes: Buffer
}

export class PlainTemplate {
  readonly #parts: readonly Part[]

  /** @returns undefined: the template is not plain */
  static forHeader(template: TextTemplate): PlainTemplate | undefined {
    return PlainTemplate.#of(template, /^[!-~]([ -~]*[!-~])?$/, [
      'client_ip',
      'scheme',
      'http_host',
      'path',
      'raw_path',
    ])
  }

  /** @param hasGroups `write` will get them */
  static forPath(template: TextTemplate, hasGroups: boolean): PlainTemplate | undefined {
    return PlainTemplate.#of(
      template,
      /^[\w/.~-]*$/,
      hasGroups ? ['path', 'raw_path', 'capture'] : ['path', 'raw_path'],
    )
  }

  static #of(
    { parts }: TextTemplate,
    literal: RegExp,
    variables: readonly RequestVariableName[],
  ): PlainTemplate | undefined {
    const isPlain = parts.every((part) =>
      typeof part === 'string' ? literal.test(part) : variables.includes(part.variable),
    )
    return isPlain ? new PlainTemplate(parts) : undefined
  }

  private constructor(parts: TextTemplate['parts']) {
    this.#parts = parts.map((part) =>
      typeof part === 'string'
        ? { variable: undefined, group: 0, bytes: withWords(ascii(part)) }
        : { variable: part.variable, group: Number(part.argument), bytes: nothing },
    )
  }

  /** The value, if it is the same for every request. */
  get constant(): ByteText | undefined {
    const [part, ...rest] = this.#parts
    return part === undefined || part.variable !== undefined || rest.length > 0
      ? undefined
      : { bytes: part.bytes, length: part.bytes.length }
  }

  /**
   * @param groups positions in the view's path, as from `Regex.exec`
   * @returns valid until the next call on this view; undefined: this request needs the `TextTemplate`
   */
  write(view: RequestView, groups?: Int32Array): ByteText | undefined {
    const { head, client, text, scope } = view
    if (scope.onRead !== undefined) return undefined
    text.length = 0
    for (let i = 0; i < this.#parts.length; i++) {
      const { variable, group, bytes } = this.#parts[i]!
      let fits: boolean
      if (variable === undefined) fits = append(text, bytes)
      else if (variable === 'client_ip') fits = append(text, client.address)
      else if (variable === 'scheme') fits = append(text, client.secure ? https : http)
      else if (variable === 'http_host') fits = append(text, head.buffer, head.hostStart, head.hostEnd)
      else {
        const path = view.normalPath
        if (path === undefined) return undefined
        fits =
          variable === 'capture'
            ? append(text, path.source, groups![2 * group] ?? 0, groups![2 * group + 1] ?? 0)
            : append(text, path.source, path.start, path.end)
      }
      if (!fits) return undefined
    }
    return text
  }
}

function append(text: ByteText, source: Uint8Array, start = 0, end = source.length): boolean {
  if (text.length + end - start > text.bytes.length) return false
  text.length = copy(text.bytes, text.length, source, start, end)
  return true
}
