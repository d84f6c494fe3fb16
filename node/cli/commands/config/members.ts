/** `haechi member …`: takes one server of a pool out of service and brings it back, without an editor. */
import type { Command } from 'commander'
import type { ApplyResult, ClusterOverview, ConfigView } from '../../../api/contract/types.ts'
import { configuredNameOf } from '../../../config/values/host-name.ts'
import type { Member } from '../../../config/schema/document.ts'
import type { CommandContext } from '../../core/context.ts'
import { exit, Failure } from '../../core/terminal.ts'
import { addMemberSetupCommand } from './member-setup.ts'
import { addRegistrationCommands } from './registration.ts'

const commands: readonly {
  readonly name: string
  readonly state: Member['state']
  readonly description: string
  readonly done: string
}[] = [
  {
    name: 'drain',
    state: 'drain',
    description: "stop new traffic to the member; existing connections continue for at most the pool's drainTimeout",
    done: 'gets no new clients',
  },
  {
    name: 'disable',
    state: 'disabled',
    description: 'drain the member and stop its health checks, so that it can be shut down',
    done: 'is disabled',
  },
  {
    name: 'enable',
    state: 'enabled',
    description: 'return the member to service once it passes its health check',
    done: 'is enabled',
  },
]

/** Sets the state of one discovered member of `member`. */
function withOverride(
  { overrides: before = [], ...member }: Pick<Member, 'name' | 'overrides'>,
  name: string,
  state: Member['state'],
): object {
  const others = before.filter((override) => override.name !== name)
  const overrides =
    state === 'enabled' ? others : [...others, { name, state }].toSorted((a, b) => (a.name < b.name ? -1 : 1))
  return overrides.length === 0 ? member : { ...member, overrides }
}

export function addMemberCommands(program: Command, context: CommandContext): void {
  const member = program.command('member').description('drain, disable, enable, register or set up pool members')
  addRegistrationCommands(member, context)
  addMemberSetupCommand(member, context)
  for (const { name: command, state, description, done } of commands) {
    member
      .command(command)
      .description(description)
      .argument('<pool/member>', 'such as web/web1, or web/app@192.0.2.7 for one discovered member')
      .option('-m, --comment <text>', 'comment stored with the revision')
      .action(async (which: string, options: { comment?: string }, self: Command) => {
        const [poolName = '', memberName = '', more] = which.split('/')
        if (memberName === '' || more !== undefined)
          throw new Failure(`${which} does not name a member`, exit.usage, 'Name pool and member, such as web/web1.')
        const api = await context.connect(self)
        const { document, revision } = await api.call<ConfigView>('GET', '/config')
        const pool = document.pools.find(({ name }) => name === poolName)
        const configured = [...(pool?.members ?? []), ...(pool?.discover ?? [])].find(
          ({ name }) => name === configuredNameOf(memberName),
        )
        const unknown = new Failure(`there is no member ${which}`, exit.error, 'See haechi status.')
        if (pool === undefined || configured === undefined) throw unknown
        const isDiscovered = configured.name !== memberName
        if (isDiscovered && configured.overrides?.some(({ name }) => name === memberName) !== true) {
          const live = (await api.call<ClusterOverview>('GET', '/status')).pools.find(({ name }) => name === poolName)
          if (live?.members.some(({ name }) => name === memberName) !== true) throw unknown
        }
        if (isDiscovered && configured.state !== 'enabled' && state !== 'disabled' && state !== configured.state) {
          const parent = `${poolName}/${configured.name}`
          throw new Failure(
            `all members of ${parent} have the state ${configured.state}`,
            exit.error,
            `Enable ${parent} first.`,
          )
        }
        const next = isDiscovered ? withOverride(configured, memberName, state) : { ...configured, state }
        const replace = (one: object): object => (one === configured ? next : one)
        const body = { ...pool, members: pool.members.map(replace), discover: pool.discover?.map(replace) }
        const comment = encodeURIComponent(options.comment ?? `${command} ${which}`)
        const result = await api.change<ApplyResult>(
          'PUT',
          `/pools/${encodeURIComponent(poolName)}?comment=${comment}`,
          { body, headers: { 'if-match': `"${revision}"` } },
        )
        context.print(self, result, () =>
          result.changed
            ? `${which} ${done} (revision ${result.revision}).\n`
            : `Nothing to change: ${which} ${done} already.\n`,
        )
      })
  }
}
