/** The pages of the manual, and the code blocks and spans in them. Paths are relative to docs/. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Marked } from 'marked'

const docs: string = join(import.meta.dirname, '../../docs')

export interface Code {
  readonly text: string
  /** The words after a block's opening fence. It is undefined for a span within a sentence. */
  readonly language: string | undefined
}

export const readPage = (page: string): string => readFileSync(join(docs, page), 'utf8')
export const pagesMatching = (pattern: string): string[] => globSync(pattern, { cwd: docs }).sort()
/** Counts as `wc -w` does, so examples and the borders of tables count too. */
const wordCount = (text: string): number => text.match(/\S+/g)?.length ?? 0

export function codeIn(markdown: string): Code[] {
  const found: Code[] = []
  const marked = new Marked()
  void marked.walkTokens(marked.lexer(markdown), (token) => {
    if (token.type === 'code') found.push({ text: token.text, language: token.lang ?? '' })
    else if (token.type === 'codespan') found.push({ text: token.text, language: undefined })
  })
  return found
}

/** @returns Infinity if the page has no code block */
export function wordsBeforeExample(markdown: string): number {
  const at = markdown.search(/^ *```|(?<=\n\n) {4,}\S/m)
  return at < 0 ? Infinity : wordCount(markdown.slice(0, at))
}
