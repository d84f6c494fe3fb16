/** Generates other spellings of a URL path, most of which some server takes for the original. */
import * as fc from 'fast-check'

const separators: readonly string[] = [
  '//',
  '///',
  '%2F',
  '%2f',
  '/%2F',
  '%2F/',
  '\\',
  '%5C',
  '/%5c',
  '%252F',
  '%C0%AF',
]
/** Segments that some servers drop. */
const emptySegments: readonly string[] = [
  '.',
  '%2e',
  ';',
  ';a',
  ';a%2Fb',
  ';a%5Cb',
  ';a\\b',
  '.;a',
  '%3B',
  '%20',
  '...',
]
const parents: readonly string[] = ['..', '%2e%2E', '.%2e', '..;a', '..%3B', '%252e%252e']
const suffixes: readonly string[] = [
  ';',
  ';a=b',
  ';a%2Fb',
  ';%2e%2e',
  '%3Ba',
  '.',
  '%20',
  '%09',
  '%00',
  '%0A',
  '%3F',
  '%23',
]
const endings: readonly string[] = ['/', '//', '/.', '/;a', '%2F', '/a/..', '#', '#/../../a', '?a', '?/../a', '%']

const escaped = (text: string): string => Buffer.from(text).toString('hex').replace(/../g, '%$&')
const otherCase = (character: string): string => character.toUpperCase()

/** `usual` in most cases, so that a spelling has only a few changes and a server still accepts it. */
function mostly(usual: string, weight: number, others: readonly string[]): fc.Arbitrary<string> {
  return fc.oneof({ weight, arbitrary: fc.constant(usual) }, { weight: 1, arbitrary: fc.constantFrom(...others) })
}

const joined = (parts: readonly fc.Arbitrary<string>[]): fc.Arbitrary<string> =>
  fc.tuple(...parts).map((texts) => texts.join(''))

function spellingOfCharacter(character: string): fc.Arbitrary<string> {
  const escapes = [escaped(character), escaped(character).toUpperCase()]
  if (!/[a-z]/.test(character)) return fc.constantFrom(character, ...escapes)
  const rare = [escaped(character).replace('%', '%25'), escaped(character).replace('%', '%u00')]
  const usual = [...escapes, ...escapes, ...escapes, otherCase(character), escaped(otherCase(character))]
  return mostly(character, 5, [...usual, ...usual, ...rare])
}

function spellingOfSegment(segment: string, isFirst: boolean): fc.Arbitrary<string> {
  const detours = [...emptySegments, ...parents.map((parent) => `public/${parent}`)]
  const starts = separators.map((separator) => (isFirst && separator[0] !== '/' ? `/${separator}` : separator))
  return joined([
    mostly(
      '',
      4,
      detours.map((detour) => `/${detour}`),
    ),
    mostly('/', 4, starts),
    ...Array.from(segment, spellingOfCharacter),
    mostly('', 6, suffixes),
  ])
}

/** `count` different request targets, as text with unescaped non-ASCII characters in some. */
export async function spellingsOf(paths: readonly string[], count: number, seed: number): Promise<string[]> {
  const spelling = fc.oneof(
    ...paths.map((path) => {
      const segments = path.slice(1).split('/')
      return joined([...segments.map((one, index) => spellingOfSegment(one, index === 0)), mostly('', 8, endings)])
    }),
  )
  const found = new Set<string>()
  for (let round = 0; found.size < count; round++) {
    const texts = await fc.sample<string>(spelling, { seed: seed + round, numRuns: count, plugins: [fc.unbiased()] })
    for (const text of texts) found.add(text)
  }
  return [...found].slice(0, count)
}
