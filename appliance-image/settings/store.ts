/** Stores the machine's settings in one file on the data partition, which is replaced atomically. */
import { mkdir, readFile } from 'node:fs/promises'
import { basename, dirname } from 'node:path'
import { replaceFile } from '../../consensus/storage/durable-file.ts'
import { isUnknownField } from '../../node/config/schema/complete.ts'
import { problemText, readSettings } from './read.ts'
import type { Settings } from './schema.ts'

export const settingsFile = '/data/appliance/settings.json'

/** The stored settings; undefined when there are none yet. Rejects with a clear `Error` when the file is damaged. */
export async function loadSettings(file = settingsFile): Promise<Settings | undefined> {
  let text: string
  try {
    text = await readFile(file, 'utf8')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch (error) {
    throw new Error(`${file} is damaged: ${(error as Error).message}`, { cause: error })
  }
  const stored = value as StoredSettings | null
  if (stored?.sshWithOptions !== undefined) {
    const { sshWithOptions, ...rest } = stored
    value = { ...rest, ssh: sshWithOptions }
  }
  if (stored?.fullNetwork !== undefined) {
    const { fullNetwork, ...rest } = value as StoredSettings
    value = { ...rest, network: fullNetwork }
  }
  let result = readSettings(value)
  if (!result.ok && result.problems.every(isUnknownField)) {
    // After a rollback, drop the fields that the newer release added, so that the machine keeps its address.
    for (const { field } of result.problems) removeField(value, field)
    result = readSettings(value)
  }
  if (!result.ok) throw new Error(`${file} is damaged: ${problemText(result.problems[0]!)}`)
  return result.settings
}

/** Up to 0.7.0, `ssh` and `network` held only what 0.1.0 could read, and these fields held the whole settings. */
type StoredSettings = Settings & {
  readonly sshWithOptions?: Settings['ssh']
  readonly fullNetwork?: Settings['network']
}

/** `pointer`: RFC 6901. */
function removeField(value: unknown, pointer: string): void {
  const path = pointer
    .split('/')
    .slice(1)
    .map((token) => token.replaceAll('~1', '/').replaceAll('~0', '~'))
  const last = path.pop()!
  const parent = path.reduce((at, key) => (at as Record<string, unknown>)[key], value)
  delete (parent as Record<string, unknown>)[last]
}

/** Durable when the promise resolves; only root can read it, since a secret for joining may be in it. */
export async function saveSettings(settings: Settings, file = settingsFile): Promise<void> {
  await mkdir(dirname(file), { recursive: true, mode: 0o755 })
  await replaceFile(dirname(file), basename(file), `${JSON.stringify(settings, undefined, 2)}\n`, 0o600)
}
