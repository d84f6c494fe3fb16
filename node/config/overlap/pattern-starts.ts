/** Reads the literal text at the start of a regular expression for paths. Pure. */

/** `.*`, alone or in a group, perhaps up to the end. It adds no condition to what precedes it. */
const anyRest = /(?<!\\)(?:\.\*|\(\.\*\))\$?$/
const literal = /^\/(?:[^\\^$.*+?()[\]{}|]|\\\W)*$/
/** A class, an escape, or one character. */
const token = /\[\^?(?:\\.|[^\]\\])*\]|\\.|./g

const withoutFlag = (pattern: string): string => pattern.replace(/^\(\?i\)/, '')
const unescaped = (text: string): string => text.replaceAll(/\\(.)/g, '$1')

/** Whether a text is whole characters of a path, so that it means the same before and after decoding. */
function isWholeCharacters(text: string): boolean {
  try {
    decodeURIComponent(text)
  } catch {
    return false
  }
  return !/\/\/|[?#]/.test(text)
}

/**
 * For a pattern such as `^/a`, `^/a/.*` or `^(?:/a|/b)`: it matches exactly the paths that begin with one of these texts.
 * Empty: it is another kind of pattern.
 */
export function literalStarts(pattern = ''): string[] {
  const [, several, one] = /^\^(?:\(\?:(.*)\)|(.*))$/.exec(withoutFlag(pattern).replace(anyRest, '')) ?? []
  const texts = several?.split('|') ?? [one ?? '']
  const areLiteral = texts.every((text) => literal.test(text) && isWholeCharacters(unescaped(text)))
  return areLiteral ? texts.map(unescaped) : []
}

/** For a pattern such as `.*` or `^/`: the text that it requires, empty or `/`. Undefined: some path does not match. */
export function startOfAnyPath(pattern: string): string | undefined {
  return /^\^?(\/?)$/.exec(withoutFlag(pattern).replace(anyRest, ''))?.[1]
}

/** A text with which every matching path begins, such as `/img/` for `^/img/.+\.png$`. Empty: none is known. */
export function requiredStart(pattern: string): string {
  const text = withoutFlag(pattern)
  if (hasOuterAlternative(text)) return ''
  // Each character must be plain, and no quantifier may make it optional.
  return unescaped(/^\^((?:(?:[\w~-]|\\[.-]|\/(?!\/))(?![?*{]))*)/.exec(text)?.[1] ?? '')
}

function hasOuterAlternative(pattern: string): boolean {
  let depth = 0
  for (const [part] of pattern.matchAll(token)) {
    if (part === '(') depth++
    else if (part === ')') depth--
    else if (part === '|' && depth === 0) return true
  }
  return false
}
