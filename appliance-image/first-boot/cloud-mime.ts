/** Extracts the settings from user-data that is a MIME message (RFC 2045, RFC 2046 §5.1). Pure. */
import type { MimeNode, SplitterChunk } from '@zone-eu/mailsplit'
import { readYaml } from '../../node/config/yaml/yaml.ts'
import { problemText } from '../settings/read.ts'
import type { Fields } from './cloud-cards.ts'

interface Part {
  readonly type: string
  readonly text: string
}

export type MimeReading = { readonly text: string; readonly notices: readonly string[] } | { readonly fault: string }

const maxDepth = 4
const maxParts = 64
const encodings = /^(?:7bit|8bit|binary|base64|quoted-printable)$/
/** Parts that only run programs. Any other part may hold settings, so it is never skipped. */
const scriptType = /^text\/(?:x-shellscript(?:-per-\w+)?|cloud-boothook|part-handler|upstart-job)$/
const settingsType = /^(?:text\/(?:cloud-config|plain|x-not-multipart)|(?:text|application)\/(?:x-)?yaml)$/

export const isMime = (text: string): boolean =>
  /^(?:From .*\r?\n)?(?:content-type|mime-version):/i.test(text.trimStart())

/** The user-data that the message amounts to. A top-level key of a later part replaces that of an earlier one. */
export async function readMime(message: string): Promise<MimeReading> {
  const notices: string[] = []
  try {
    const texts = (await partsOf(message.trimStart().replaceAll('\r\n', '\n'))).flatMap(({ type, text }, index) => {
      if (scriptType.test(type) || text.startsWith('#!')) {
        notices.push(`part ${index + 1} was skipped: scripts are not run`)
        return []
      }
      if (!settingsType.test(type) || /^#(?:include|# *template:)/.test(text))
        throw new Error(`part ${index + 1} (${type}) is not supported; expected a #cloud-config`)
      return type === 'text/cloud-config' && !text.startsWith('#cloud-config') ? `#cloud-config\n${text}` : text
    })
    return { text: texts.length > 1 ? merge(texts, notices) : (texts[0] ?? ''), notices }
  } catch (error) {
    return { fault: (error as Error).message }
  }
}

function merge(texts: readonly string[], notices: string[]): string {
  const merged = new Map<string, unknown>()
  for (const text of texts.filter((one) => /^[ \t]*[^#\s]/m.test(one))) {
    const read = readYaml(text)
    if (!read.ok) throw new Error(problemText(read.problems[0]!))
    if (typeof read.value !== 'object' || Array.isArray(read.value)) throw new Error('a part has no settings')
    const fields = text.trimStart().startsWith('#cloud-config') ? (read.value as Fields | null) : { haechi: read.value }
    for (const [key, value] of Object.entries(fields ?? {})) {
      // Replacing it could drop roles or allowed sources.
      if (key === 'haechi' && merged.has(key)) throw new Error('two parts have "haechi" settings; put them in one')
      if (merged.has(key)) notices.push(`${key} is in several parts: the last one is used`)
      merged.set(key, value)
    }
  }
  return `#cloud-config\n${JSON.stringify(Object.fromEntries(merged))}`
}

async function partsOf(message: string): Promise<Part[]> {
  const { Splitter } = await import('@zone-eu/mailsplit')
  const bodies = new Map<MimeNode, Buffer[]>()
  for await (const chunk of new Splitter({ ignoreEmbedded: true }).end(message) as AsyncIterable<SplitterChunk>) {
    if (chunk.type === 'node') bodies.set(chunk, [])
    else if (chunk.type === 'body') bodies.get(chunk.node)!.push(chunk.value)
  }
  const parts: Part[] = []
  for (const [node, chunks] of bodies) {
    const count = [...bodies.keys()].filter(({ parentNode }) => parentNode === node).length
    if (node.multipart && (count === 0 || count > maxParts || depthOf(node) >= maxDepth))
      throw new Error(`expected 1 to ${maxParts} MIME parts, nested at most ${maxDepth} deep`)
    if (node.multipart) continue
    const [body, encoding] = [Buffer.concat(chunks), node.encoding || '7bit']
    // The library passes an unknown encoding through, and skips what is not base64.
    if (!encodings.test(encoding) || (encoding === 'base64' && /[^\sA-Za-z\d+/=]/.test(body.toString())))
      throw new Error(`a part cannot be decoded as ${encoding.slice(0, 60)}`)
    const text = Buffer.concat(await node.getDecoder().end(body).toArray()).toString()
    parts.push({ type: (node.contentType || 'text/plain').slice(0, 60), text })
  }
  return parts
}

const depthOf = ({ parentNode }: MimeNode): number => (parentNode ? depthOf(parentNode) + 1 : 0)
