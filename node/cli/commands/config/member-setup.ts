/** `haechi member setup`: prints the commands that prepare the members of a direct or transparent listener. */
import { Option, type Command } from 'commander'
import type { MemberSetupView } from '../../../api/contract/types.ts'
import { memberSetup } from '../../../traffic/forward/setup/member-setup.ts'
import { filesHelp, filesOption, problemLines, readFiles } from '../../core/config-files.ts'
import type { CommandContext } from '../../core/context.ts'
import { exit, Failure } from '../../core/terminal.ts'
import { Revision } from '../../../config/revision/revision.ts'

interface Options {
  readonly os: 'linux' | 'windows'
  readonly persistent?: boolean
  readonly gateway?: string
  readonly file?: readonly string[]
}

export function addMemberSetupCommand(member: Command, context: CommandContext): void {
  member
    .command('setup')
    .description('print the commands that prepare the members of a direct or transparent listener')
    .argument('<listener>')
    .addOption(new Option('--os <system>', 'system of the member').choices(['linux', 'windows']).default('linux'))
    .option('--persistent', 'Linux: install a systemd unit, so that the set-up survives a reboot')
    .option('--gateway <address>', 'transparent: the VIP on the network of the member, if there are several')
    .addOption(filesOption(`use this configuration instead of a cluster (${filesHelp})`))
    .action(async (listener: string, options: Options, command: Command) => {
      const view =
        options.file === undefined
          ? await context.call<MemberSetupView>(command, 'POST', '/member-setup', { body: { listener } })
          : await fromFile(options.file, listener, context)
      context.print(command, view, () => scriptOf(view, options))
    })
}

async function fromFile(file: readonly string[], name: string, { terminal }: CommandContext): Promise<MemberSetupView> {
  const result = await readFiles(file, terminal)
  if (!result.ok) throw new Failure(problemLines(result.problems))
  const document = new Revision(result.document).expanded
  const listener = document.listeners.find((one) => one.name === name)
  if (listener === undefined) throw new Failure(`there is no listener ${name} in ${file.join(', ')}`)
  return memberSetup(document, listener)
}

/** Only commands and comments, so that the output can be piped into a shell. */
function scriptOf({ listener, mode, setups }: MemberSetupView, { os, persistent, gateway }: Options): string {
  if (mode === 'none') return `# The members of listener ${listener} need no set-up.\n`
  if (setups.length === 0)
    throw new Failure('no VIP can be the gateway of the members', exit.error, 'Add a VIP on their network.')
  const [setup, another] = setups.filter(({ address }) => gateway === undefined || address === gateway)
  if (setup === undefined || another !== undefined) {
    const addresses = setups.map(({ address }) => address).join(', ')
    throw new Failure(`--gateway must be one of ${addresses}`, exit.usage, 'Choose the VIP on the member’s network.')
  }
  if (os === 'linux') return persistent === true ? setup.linuxPersistent : setup.linux
  if (setup.windows === '')
    throw new Failure('Windows does not support IP-in-IP', exit.error, 'Use `direct.encapsulation: none`.')
  return setup.windows
}
