/** Parses JSON bodies. `JSON.parse` cannot be interrupted, so large bodies need care. */
import type { FastifyBodyParser, FastifyInstance } from 'fastify'
import { apiMessages } from '../../../messages/en/api.ts'
import { messageAt, MessageError, type Message } from '../../../messages/message.ts'
import { parseSharing } from '../../config/parts.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { decodeText } from '../../config/values/text.ts'
import { findExcess } from '../../config/yaml/yaml-limits.ts'
import { inSlices } from '../../base/slices/slices.ts'

type Parser = Exclude<FastifyBodyParser<string>, (...args: never[]) => Promise<unknown>>

const maxInlineBytes = 256 * 1024
/** A body with more new text must be within the limits of YAML input. */
const maxUnscannedBytes = 4 * 1024 * 1024
/** Texts that Fastify's parser must check for prototype poisoning. */
const suspect = /"__proto__"|"constructor"|\\u00/

const malformed = (message: Message): Error => Object.assign(new MessageError(message), { statusCode: 400 })

/** @param active the active document; a body that repeats its parts shares them */
export function addJsonParser(app: FastifyInstance, active: () => ConfigurationDocument): void {
  app.removeContentTypeParser(['text/plain', 'application/json'])
  // Its type also allows a parser that returns a promise, but this one only calls `done`.
  const parseJson = app.getDefaultJsonParser('error', 'error') as (...args: Parameters<Parser>) => void
  app.addContentTypeParser('application/json', { parseAs: 'buffer' }, (request, bytes: Buffer, done) => {
    const body = decodeText(bytes)
    if (!body.ok)
      return done(malformed(apiMessages.unreadableLine({ line: body.line, cause: messageAt(body, 'message') })))
    const { text } = body
    const parseLarge = async (): Promise<void> => {
      const isDocument = text.startsWith('{"haechi":') && !suspect.test(text)
      // Fastify's parser reports a syntax error.
      const value = isDocument
        ? await inSlices(parseSharing(text, active(), maxUnscannedBytes)).catch(() => undefined)
        : undefined
      if (value !== undefined) return done(null, value)
      const excess = bytes.length > maxUnscannedBytes ? await inSlices(findExcess(text)) : undefined
      if (excess === undefined) parseJson(request, text, done)
      else done(malformed(excess.message))
    }
    // Clients name a content type for a DELETE too; an empty body is no body.
    if (text === '') done(null, undefined)
    else if (bytes.length <= maxInlineBytes) parseJson(request, text, done)
    else parseLarge().catch(done)
  })
}
