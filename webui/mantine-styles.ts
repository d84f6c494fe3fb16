/** Reduces Mantine's stylesheet to the components in use. They are found from the imports, so no list is maintained. */
import { globSync, readFileSync, readdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Plugin } from 'vite'

const packages = join(import.meta.dirname, '..', 'node_modules', '@mantine')
const core = join(packages, 'core')
/** Global styles that belong to no component. */
const always = ['baseline.css', 'default-css-variables.css', 'global.css']

export function usedMantineStyles(): Plugin {
  return {
    name: 'used-mantine-styles',
    // The development server keeps all styles, because the set of components changes while it runs.
    apply: 'build',
    enforce: 'pre',
    load: (id) => (id.endsWith('@mantine/core/styles.css') ? usedStyles() : undefined),
  }
}

/** The files of the used components, in the order of the whole stylesheet. */
export function usedStyles(): string {
  const whole = readFileSync(join(core, 'styles.css'), 'utf8')
  const classes = usedClasses()
  const found: { readonly at: number; readonly text: string }[] = []
  for (const file of readdirSync(join(core, 'styles'))) {
    if (file.endsWith('.layer.css')) continue
    const text = readFileSync(join(core, 'styles', file), 'utf8').trim()
    if (!always.includes(file) && !classesOf(text).some((name) => classes.has(name))) continue
    const at = whole.indexOf(text)
    if (at < 0) throw new Error(`@mantine/core: styles.css does not have the text of styles/${file}`)
    found.push({ at, text })
  }
  return found
    .sort((a, b) => a.at - b.at)
    .map(({ text }) => text)
    .join('\n')
}

/** The classes of every component that is imported here or by Mantine's other packages, and of what those use. */
function usedClasses(): ReadonlySet<string> {
  const index = join(core, 'esm', 'index.mjs')
  const files = new Map<string, string>()
  for (const { names, from } of importsOf(readFileSync(index, 'utf8'))) {
    // Non-relative imports are Mantine's own dependencies.
    if (from.startsWith('.')) for (const name of names) files.set(name, join(dirname(index), from))
  }
  const sources = [
    ...globSync(join(import.meta.dirname, 'src', '**', '*.{ts,tsx}')),
    ...globSync(join(import.meta.dirname, '../node/features/*/console/**/*.{ts,tsx}')),
    ...['notifications', 'spotlight'].flatMap((name) => globSync(join(packages, name, 'esm', '**', '*.mjs'))),
  ]
  const open = sources.flatMap((source) =>
    importsOf(readFileSync(source, 'utf8'))
      .filter(({ from }) => from === '@mantine/core')
      .flatMap(({ names }) => names.flatMap((name) => files.get(name) ?? [])),
  )
  const seen = new Set<string>()
  const classes = new Set<string>()
  for (let file = open.pop(); file !== undefined; file = open.pop()) {
    if (seen.has(file)) continue
    seen.add(file)
    const text = readFileSync(file, 'utf8')
    if (file.endsWith('.module.css.mjs')) for (const name of classesOf(text)) classes.add(name)
    for (const { from } of importsOf(text)) if (from.startsWith('.')) open.push(join(dirname(file), from))
  }
  return classes
}

const classesOf = (text: string): string[] => text.match(/\bm_[0-9a-f]+\b/g) ?? []

/** Lists static imports. A renamed import is listed by its exported name. */
function importsOf(text: string): { readonly names: readonly string[]; readonly from: string }[] {
  return [...text.matchAll(/import\s+([^'"]*?)\s*from\s*['"]([^'"]+)['"]/g)].map(([, names = '', from = '']) => ({
    names: (/\{([^}]*)\}/.exec(names)?.[1] ?? '')
      .split(',')
      .map(
        (name) =>
          name
            .trim()
            .replace(/^type /, '')
            .split(/\s+as\s+/)[0]!,
      )
      .filter((name) => name !== ''),
    from,
  }))
}
