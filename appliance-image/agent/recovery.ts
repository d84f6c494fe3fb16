/** `haechi recover` for the machine's console: inspects, and runs the advised command as the node's user. */
import { fileURLToPath } from 'node:url'
import type { Advice } from '../../node/cluster/recovery/advice.ts'
import type { Ended, Run, RunOptions } from './program.ts'
import { Refusal } from './refusal.ts'
import type { Route } from './server.ts'

/** The output of `haechi recover --inspect --json`. */
export interface RecoveryAdvice extends Advice {
  readonly node: string
  /** After a fork. */
  readonly histories?: readonly {
    readonly members: readonly string[]
    readonly revisions: readonly { readonly revision: number; readonly atEpochMs: number; readonly author: string }[]
  }[]
}

const cli = fileURLToPath(new URL('../../node/cli/main.ts', import.meta.url))
/** With the service's umask, so that the menu can still read the files. */
const asService = ['--reuid=haechi', '--regid=haechi', '--clear-groups', '/bin/sh', '-c', 'umask 027; exec "$@"', 'sh']
const limitMs = 4 * 60_000

/** Runs a script of the product as the node's user, because root must not parse the node's files. */
export function runAsService(run: Run, script: readonly string[], options: RunOptions = {}): Promise<Ended> {
  const command = [process.execPath, '--disable-sigusr1', '--no-warnings', ...script]
  return run('/usr/bin/setpriv', [...asService, ...command], { limitMs, ...options })
}

export function recoveryRoutes(directory: string, run: Run): readonly Route[] {
  const haechi = async (...args: readonly string[]): Promise<string> => {
    const { code, output, errors } = await runAsService(run, [cli, '--dir', directory, ...args])
    if (code !== 0)
      throw new Refusal(
        'failed',
        errors
          .split(/^error: /m)
          .at(-1)!
          .trim()
          .replaceAll('\n', '. '),
      )
    return output
  }
  const systemctl = async (...args: string[]): Promise<void> => {
    const { code, errors } = await run('/usr/bin/systemctl', [...args, 'haechi.service'])
    if (code !== 0) throw new Refusal('failed', `The node could not be restarted: ${errors.trim()}.`)
  }
  const inspect = async (): Promise<RecoveryAdvice> => JSON.parse(await haechi('recover', '--inspect', '--json'))

  /** `command` and `saved` are what the operator has confirmed. `keep` chooses the history after a fork. */
  const carryOut = async ({ command, saved, keep }: Readonly<Record<string, unknown>>): Promise<void> => {
    const advice = await inspect()
    const { next, node } = advice
    if (next?.on !== node || next.argv.join(' ') !== command || advice.saved !== saved)
      throw new Refusal('busy', 'The situation has changed, and nothing was done. Inspect it again.')
    // The join service runs only without identity.json, and then restores that file.
    if (command === 'start') return systemctl('--no-block', 'start', 'haechi-join.service')
    const argv = next.argv[1] === '--keep' && keep !== '' ? next.argv.with(2, keep as string) : next.argv
    if (!next.stop.includes(node)) return void (await haechi(...argv, ...next.confirm))
    try {
      await systemctl('stop')
      await haechi(...argv, ...next.confirm)
    } finally {
      await systemctl('--no-block', 'start')
    }
  }

  return [
    { method: 'GET', path: '/recovery', console: true, run: async () => ({ body: await inspect() }) },
    {
      method: 'POST',
      path: '/recovery',
      console: true,
      fields: {
        command: { type: 'string' },
        saved: { type: 'string' },
        keep: { type: 'string', default: '', pattern: /^(?!-)[a-z\d-]{0,63}$/ },
      },
      run: ({ body }) => carryOut(body).then(() => ({ status: 202 })),
    },
  ]
}
