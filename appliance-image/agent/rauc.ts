/**
 * Runs RAUC, which checks signatures, writes the other slot and updates GRUB, and explains its errors.
 * `verify-bundle.ts` writes its keyring.
 */
import type { Message } from '../../messages/message.ts'
import { applianceMessages } from '../../messages/en/appliance.ts'
import { Refusal } from './refusal.ts'
import type { Run } from './program.ts'
import { isVersion } from './version.ts'

const program = '/usr/bin/rauc'

export interface Slots {
  /** Boot name of the slot that runs, `A` or `B`; empty: RAUC cannot tell. */
  readonly booted: string
  readonly other: string
  /** Version that was last installed in the other slot; empty: none, or not known. */
  readonly otherVersion: string
  readonly otherDevice: string
  /** GRUB may boot the other slot. RAUC clears this before it writes the slot. */
  readonly isOtherGood: boolean
}

/** Values that RAUC does not know yet, such as just after boot on a slow machine, are null. */
interface StatusJson {
  readonly booted?: string | null
  readonly slots?:
    | readonly Readonly<
        Record<
          string,
          {
            readonly bootname?: string | null
            readonly state?: string
            readonly device?: string
            readonly boot_status?: string | null
            readonly slot_status?: { readonly bundle?: { readonly version?: string | null } }
          }
        >
      >[]
    | null
}

/** Never rejects. The fields are empty if the slots cannot be read. */
export async function slots(run: Run): Promise<Slots> {
  const { output } = await run(program, ['status', '--output-format=json', '--detailed'])
  const { booted, slots: found } = (jsonIn(output) ?? {}) as StatusJson
  const other = (found ?? [])
    .flatMap((entry) => Object.values(entry))
    .find(({ bootname, state }) => bootname != null && bootname !== '' && state !== 'booted')
  return {
    booted: booted ?? '',
    other: other?.bootname ?? '',
    otherVersion: other?.slot_status?.bundle?.version ?? '',
    otherDevice: other?.device ?? '',
    isOtherGood: other?.boot_status === 'good',
  }
}

/** A bundle's version, and the parameters of its dm-verity hash tree. */
export interface Manifest {
  readonly version: string
  readonly rootHash: string
  readonly salt: string
  readonly treeBytes: number
}

/** Rejects with a `Refusal` if the manifest is not signed by a certificate in `keyring`. */
export async function signedManifest(run: Run, path: string, keyring: string): Promise<Manifest> {
  // The JSON format lacks the hash tree.
  const { code, output, errors } = await run(program, ['info', `--keyring=${keyring}`, path])
  if (code !== 0) throw refusalOf(errors)
  const value = (name: string): string => new RegExp(`^ *${name}:\\s+'?([^'\\n]*)`, 'm').exec(output)?.[1] ?? ''
  const version = value('Version')
  if (!isVersion(version)) throw new Refusal('wrong-bundle', applianceMessages.badVersion({ version }))
  return {
    version,
    rootHash: value('Verity Hash'),
    salt: value('Verity Salt'),
    treeBytes: Number(value('Verity Size')),
  }
}

/** Writes the other slot and selects it for the next boot. A `Refusal` leaves the next boot unchanged. */
export async function install(
  run: Run,
  path: string,
  progress: (percent: number, text: string) => void,
): Promise<void> {
  let lastError = ''
  const { code, errors } = await run(program, ['install', path], {
    limitMs: 0,
    line: (line) => {
      const [, percent, text = ''] = /^\s*(\d{1,3})% (.+)$/.exec(line) ?? []
      if (percent !== undefined) progress(Number(percent), text)
      lastError = /^LastError: (.+)$/.exec(line)?.[1] ?? lastError
    },
  })
  if (code !== 0) throw refusalOf(lastError || errors)
}

/** Marks the running slot good, so that GRUB keeps booting it. Resolves with an error text, or ''. */
export async function markGood(run: Run): Promise<string> {
  const { code, errors } = await run(program, ['status', 'mark-good', 'booted'])
  return code === 0 ? '' : errors.trim() || `rauc: exit ${code}`
}

/** Selects the other slot for the next boot, with this one as fallback. Resolves with an error text, or ''. */
export async function leave(run: Run): Promise<string> {
  const { code, errors } = await run(program, ['status', 'mark-active', 'other'])
  return code === 0 ? '' : errors.trim() || `rauc: exit ${code}`
}

/** Selects the running slot for the next boot, and by default disables the other. Resolves with an error text, or ''. */
export async function stay(run: Run, keepsOther = false): Promise<string> {
  const results = [await run(program, ['status', 'mark-active', 'booted'])]
  if (!keepsOther) results.push(await run(program, ['status', 'mark-bad', 'other']))
  return results
    .filter(({ code }) => code !== 0)
    .map(({ code, errors }) => errors.trim() || `rauc: exit ${code}`)
    .join('; ')
}

const told: readonly (readonly [
  pattern: RegExp,
  code: 'busy' | 'wrong-signature' | 'wrong-bundle' | 'disk-full',
  message: Message,
])[] = [
  [/already processing/i, 'busy', applianceMessages.raucBusy()],
  [/certificate (has expired|is not yet valid)/, 'wrong-signature', applianceMessages.certificateNotValid()],
  [
    /signature verification failed: (?!Verify error)|failed to parse signature/,
    'wrong-bundle',
    applianceMessages.damagedBundle(),
  ],
  [/signature|certificate|keyring/i, 'wrong-signature', applianceMessages.wrongSignature()],
  [/[Cc]ompatible mismatch|not compatible|doesn't match/, 'wrong-bundle', applianceMessages.wrongArchitecture()],
  [/[Ii]nput\/output error|verity|hash/, 'wrong-bundle', applianceMessages.damagedBundle()],
  [/[Nn]o space left/, 'disk-full', applianceMessages.noSpace()],
  [
    /magic|too small|[Nn]ot a|identify|bundle size|[Ff]ailed to (seek|read|load)|manifest/,
    'wrong-bundle',
    applianceMessages.notARelease(),
  ],
]

export function refusalOf(text: string): Refusal {
  const errors = text
    .split('\n')
    .filter((line) => !line.startsWith('rauc-Message'))
    .join(' ')
    .trim()
  const [, code, message] = told.find(([pattern]) => pattern.test(errors)) ?? []
  return code === undefined || message === undefined
    ? new Refusal(
        'failed',
        applianceMessages.installationFailed({ cause: errors.slice(0, 500) || applianceMessages.noRaucOutput() }),
      )
    : new Refusal(code, applianceMessages.withOutput({ message, output: errors.slice(0, 300) }))
}

function jsonIn(output: string): unknown {
  try {
    return JSON.parse(output.slice(output.indexOf('{')))
  } catch {
    return undefined
  }
}
