/** Groups the commands of `haechi help --all` by task. */
import type { Command } from 'commander'

/** Each heading with its commands, in the order of the help. */
const groups: Readonly<Record<string, string>> = {
  'First steps:': 'init start login status site template import run',
  'Servers and traffic:': 'server member active-member pool listener sessions cache map files script gslb',
  'Configuration:': 'config schedule compare',
  'Certificates and protection:': 'certificate acme bans access-list waf geo sign-url',
  'Monitoring and troubleshooting:':
    'findings expiry top alarms requests explain route-test logs monitor report forecast support-bundle',
  'Cluster and failover:': 'node witness vip drill quorum authority network system',
  'Releases, backup and recovery:': 'update upgrade backup backups restore activate recover',
  'Users and access:': 'user token grant directory audit logout',
  'Integrations:': 'kubernetes terraform consul xds snmp syslog outbound-proxy',
}
const otherHeading = 'Other commands:'

/** Call it after all commands are added. A command that no group names comes last. */
export function groupCommands(program: Command): void {
  const listed = Object.entries(groups).flatMap(([heading, names]) =>
    names.split(' ').map((name) => ({ name, heading })),
  )
  const positionOf = (command: Command): number => {
    const at = listed.findIndex(({ name }) => name === command.name())
    return at < 0 ? listed.length : at
  }
  // Commander takes the order of both headings and commands from this array.
  const commands = program.commands as Command[]
  commands.sort((a, b) => positionOf(a) - positionOf(b))
  for (const command of commands) command.helpGroup(listed[positionOf(command)]?.heading ?? otherHeading)
}
