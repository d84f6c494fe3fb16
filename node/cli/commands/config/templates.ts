/** `haechi template …`: lists the service templates, prints one as a document, or adds it to the cluster. */
import { Argument, type Command, Option } from 'commander'
import { latestConfig } from '../../core/latest-config.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { listenersOf } from '../../../config/templates/build.ts'
import { templateIds, templates, type TemplateId } from '../../../config/templates/catalog.ts'
import { validateInput } from '../../../config/typed.ts'
import { withoutDefaults } from '../../../config/validate.ts'
import { toYaml } from '../../../config/yaml/yaml.ts'
import { positiveInteger } from '../../core/arguments.ts'
import { problemLines } from '../../core/config-files.ts'
import type { CommandContext } from '../../core/context.ts'
import { acceptOption } from '../../core/hard-effects.ts'
import { exit, Failure, table, type Terminal } from '../../core/terminal.ts'
import { applyDocument } from './config.ts'
import { type ServiceAddress, serviceObjects, type ServiceOptions } from './template-service.ts'
import { Revision } from '../../../config/revision/revision.ts'

interface Options extends ServiceOptions {
  readonly dryRun?: boolean
  readonly checkUser?: string
  readonly checkPasswordStdin?: true
  readonly checkSecretStdin?: true
  readonly vip?: string
  readonly address?: string
  readonly comment?: string
}

export function addTemplateCommands(program: Command, context: CommandContext): void {
  const { terminal } = context
  const template = program
    .command('template')
    .description('ready-made pools and listeners for databases, mail and other services')

  template
    .command('list')
    .description('list the templates')
    .action((_options: unknown, command: Command) => {
      const all = templateIds.map((id) => ({ id, ...templates[id] }))
      context.print(command, all, () =>
        table(terminal, ['TEMPLATE', 'SERVICE', 'PORTS', 'TESTED WITH'], templateIds.map(rowOf)),
      )
    })

  withServiceOptions(template.command('render'))
    .description('print a configuration document with the service; needs no cluster')
    .requiredOption('--address <address>', 'address to listen on')
    .action(async (id: TemplateId, options: Options & { readonly address: string }, command: Command) => {
      const objects = serviceObjects(id, await withCredentials(options, terminal), { address: options.address })
      const result = validateInput({ haechi: 1, ...objects })
      if (!result.ok) throw new Failure(problemLines(result.problems))
      context.print(command, withoutDefaults(result.document), () => toYaml(result.document, { omitDefaults: true }))
    })

  withServiceOptions(template.command('apply'))
    .description('show the changes, then add the pool and listeners of a service in one revision')
    .option('--vip <name>', 'VIP to listen on (default: the only one)')
    .addOption(new Option('--address <address>', 'listen on this address of every node instead').conflicts('vip'))
    .option('-m, --comment <text>', 'comment stored with the revision')
    .option('--dry-run', 'show what would change, and change nothing')
    .option('-y, --yes', 'do not ask for confirmation')
    .addOption(acceptOption())
    .action(async (id: TemplateId, options: Options, command: Command) => {
      const api = await context.connect(command)
      const current = await latestConfig(api, options)
      const added = serviceObjects(id, await withCredentials(options, terminal), addressOf(options, current.document))
      const { expanded } = new Revision(current.document)
      for (const kind of ['pool', 'listener'] as const) {
        const taken = added[`${kind}s`].find(({ name }) => expanded[`${kind}s`].some((one) => one.name === name))
        if (taken !== undefined)
          throw new Failure(`the ${kind} ${taken.name} exists already`, exit.error, 'Choose another --name.')
      }
      const { pools, listeners } = current.document
      const result = validateInput({
        ...current.document,
        pools: [...pools, ...added.pools],
        listeners: [...listeners, ...added.listeners],
      })
      if (!result.ok) throw new Failure(`${problemLines(result.problems)}\nNothing was changed.`)
      const comment = options.comment ?? `add a service from the template ${id}`
      await applyDocument(api, current, result.document, { ...options, comment }, command, context)
    })
}

const withServiceOptions = (command: Command): Command =>
  command
    .addArgument(new Argument('<template>', 'the kind of service').choices(templateIds))
    .requiredOption('--to <server...>', 'servers, such as 10.0.0.21 or db.internal:5433')
    .option('--name <name>', 'name of the pool and the listener (default: from the template)')
    .option(
      '--port <port>',
      "port to listen on (default: the first server's; web: 80; dovecot: 993)",
      positiveInteger(65_535),
    )
    .option('--health-path <path>', 'path of an HTTP health check')
    .option('--check-user <name>', 'user or bind DN of the health check')
    .option('--check-password-stdin', 'read the password of the health check from standard input')
    .addOption(
      new Option('--check-secret-stdin', 'read the RADIUS shared secret from standard input').conflicts(
        'checkPasswordStdin',
      ),
    )
    .option('--certificate <name>', 'stored certificate, for a template that terminates TLS')

async function withCredentials(options: Options, terminal: Terminal): Promise<ServiceOptions> {
  const read = async (): Promise<string> => (await terminal.readInput()).replaceAll(/^\ufeff|[\r\n]+$/g, '')
  return {
    ...options,
    ...(options.checkUser !== undefined && { user: options.checkUser }),
    ...(options.checkPasswordStdin && { password: await read() }),
    ...(options.checkSecretStdin && { secret: await read() }),
  }
}

function addressOf({ vip, address }: Options, { vips }: ConfigurationDocument): ServiceAddress {
  if (address !== undefined) return { address }
  if (vip !== undefined) return { vip }
  if (vips.length === 1) return { vip: vips[0]!.name }
  throw new Failure(`the cluster has ${vips.length} VIPs: add --vip or --address`, exit.usage)
}

function rowOf(id: TemplateId): string[] {
  const template = templates[id]
  const ports = listenersOf(template, id, template.listenerPort ?? template.port).map(
    ({ protocol, port, portEnd }) => `${port}${portEnd === undefined ? '' : `-${portEnd}`}/${protocol}`,
  )
  return [id, template.title, ports.join(' '), template.testedWith ?? 'mock only']
}
