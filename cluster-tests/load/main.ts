/** `npm run load -- NAME …`: endurance and hostile loads on the proxy, and the console with a large configuration. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'

const names = [
  'idle',
  'sockets',
  'members',
  'slow',
  'console',
  'flat',
  'large-site',
  'sizing',
  'holder-memory',
  'plateau',
]
const [name, ...rest] = process.argv.slice(2)
if (name === undefined || !names.includes(name)) {
  console.error(`usage: npm run load -- NAME …\nloads: ${names.join(', ')}`)
  process.exit(2)
}
const result = spawnSync(
  process.execPath,
  ['--disable-warning=ExperimentalWarning', join(import.meta.dirname, `${name}.ts`), ...rest],
  { stdio: 'inherit' },
)
process.exit(result.status ?? 1)
