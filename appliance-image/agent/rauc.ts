/**
 * RAUC, which checks signatures, writes the other slot and tells GRUB: its command line, and what it says in words that help.
 * What is in a bundle counts only when its signature is of the keyring in `/etc/rauc/system.conf`.
 */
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
}

/** What RAUC does not know yet, as on a slow machine that has just started, is null. */
interface StatusJson {
  readonly booted?: string | null
  readonly slots?:
    | readonly Readonly<
        Record<
          string,
          {
            readonly bootname?: string | null
            readonly state?: string
            readonly slot_status?: { readonly bundle?: { readonly version?: string | null } }
          }
        >
      >[]
    | null
}

/** Never rejects: a machine whose slots cannot be read says so by empty texts. */
export async function slots(run: Run): Promise<Slots> {
  const { output } = await run(program, ['status', '--output-format=json', '--detailed'])
  const { booted, slots: found } = (jsonIn(output) ?? {}) as StatusJson
  const other = (found ?? [])
    .flatMap((entry) => Object.values(entry))
    .find(({ bootname, state }) => bootname != null && bootname !== '' && state !== 'booted')
  return { booted: booted ?? '', other: other?.bootname ?? '', otherVersion: other?.slot_status?.bundle?.version ?? '' }
}

/** The version that a bundle says it has. Rejects with a `Refusal` when its signature is not that of a release. */
export async function signedVersion(run: Run, path: string): Promise<string> {
  const { code, output, errors } = await run(program, ['info', '--output-format=json', path])
  if (code !== 0) throw refusalOf(errors)
  const { version } = (jsonIn(output) ?? {}) as { readonly version?: unknown }
  if (typeof version !== 'string' || !isVersion(version))
    throw new Refusal('wrong-bundle', `The bundle names no version that can be compared: ${String(version)}.`)
  return version
}

/** Writes the other slot and makes it the one that starts next. Rejects with a `Refusal`; then the next start is as before. */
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

/** The slot that runs is good: GRUB starts it from now on. Resolves with what went wrong, or with an empty text. */
export async function markGood(run: Run): Promise<string> {
  const { code, errors } = await run(program, ['status', 'mark-good', 'booted'])
  return code === 0 ? '' : errors.trim() || 'rauc does not answer'
}

/** The next start is of the other slot; this one stays as the last resort. Resolves as `markGood` does. */
export async function leave(run: Run): Promise<string> {
  const { code, errors } = await run(program, ['status', 'mark-active', 'other'])
  return code === 0 ? '' : errors.trim() || 'rauc does not answer'
}

/** The next start is of the slot that runs, and never of the other one. Resolves as `markGood` does. */
export async function stay(run: Run): Promise<string> {
  const good = await run(program, ['status', 'mark-active', 'booted'])
  const bad = await run(program, ['status', 'mark-bad', 'other'])
  return [good, bad]
    .filter(({ code }) => code !== 0)
    .map(({ errors }) => errors.trim() || 'rauc does not answer')
    .join('; ')
}

const told: readonly (readonly [
  pattern: RegExp,
  code: 'busy' | 'wrong-signature' | 'wrong-bundle' | 'disk-full',
  message: string,
])[] = [
  [
    /already processing/i,
    'busy',
    'This machine installs a release already. Wait until that is done, and restart the machine then.',
  ],
  [
    /signature|certificate|keyring/i,
    'wrong-signature',
    "The bundle is not signed with the key of this appliance's releases: nothing was installed. Take it again from where you got the appliance, and compare its checksum.",
  ],
  [
    /[Cc]ompatible mismatch|not compatible|doesn't match/,
    'wrong-bundle',
    'The bundle is for another kind of machine: nothing was installed. Take the one for this processor.',
  ],
  [
    /[Ii]nput\/output error|verity|hash/,
    'wrong-bundle',
    'What is in the bundle is not what was signed: it is damaged, or somebody has changed it. This release goes on running. Take the bundle again, and compare its checksum.',
  ],
  [
    /[Nn]o space left/,
    'disk-full',
    'There is no room left on this machine. Free some on the data partition and try again.',
  ],
  [
    /magic|too small|[Nn]ot a|identify|bundle size|[Ff]ailed to (seek|read|load)|manifest/,
    'wrong-bundle',
    'This is no Haechi release: a release ends with .raucb. If it is one, it did not arrive whole; take it again.',
  ],
]

export function refusalOf(text: string): Refusal {
  const errors = text
    .split('\n')
    .filter((line) => !line.startsWith('rauc-Message'))
    .join(' ')
    .trim()
  const [, code, message] = told.find(([pattern]) => pattern.test(errors)) ?? []
  return code === undefined
    ? new Refusal('failed', `The release could not be installed: ${errors.slice(0, 500) || 'RAUC gives no reason'}.`)
    : new Refusal(code, `${message} (${errors.slice(0, 300)})`)
}

function jsonIn(output: string): unknown {
  try {
    return JSON.parse(output.slice(output.indexOf('{')))
  } catch {
    return undefined
  }
}
