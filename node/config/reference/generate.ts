/** Writes the files that are derived from the schema: `node node/config/reference/generate.ts`. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { guardFieldsSource, inheritedFieldsSource, metadataSource, shapesSource } from './metadata.ts'

// The reference validates its examples, which needs the new shapes.
writeFileSync(new URL('../expansion/shapes.ts', import.meta.url), shapesSource())
writeFileSync(new URL('../inheritance/fields.ts', import.meta.url), inheritedFieldsSource())
const { referenceMarkdown } = await import('./reference.ts')

const directory = fileURLToPath(new URL('../../../docs/reference/', import.meta.url))
mkdirSync(directory, { recursive: true })
writeFileSync(`${directory}configuration.md`, referenceMarkdown())
writeFileSync(new URL('../field-metadata.ts', import.meta.url), metadataSource())
writeFileSync(new URL('../values/guard-fields.ts', import.meta.url), guardFieldsSource())
