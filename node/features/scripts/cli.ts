/** `haechi script`, and the part of `haechi route-test` that runs scripts. */
import type { Command } from 'commander'
import { extendRouteTest } from '../../cli/commands/config/routes.ts'
import { filesOption } from '../../cli/core/config-files.ts'
import type { CommandContext } from '../../cli/core/context.ts'
import type { TestOptions } from './cli-trial.ts'
import { scriptDeclarations } from './declarations.ts'

export function addScriptCommands(program: Command, context: CommandContext): void {
  const script = program.command('script').description('write and test scripts; needs no cluster')
  script
    .command('test')
    .description('run a script against sample requests; exits with 1 if it fails or an expectation is not met')
    .argument('<file>', 'a TypeScript file')
    .argument('[samples]', 'a YAML or JSON file of requests and expectations (default: one GET request)')
    .addOption(filesOption('take pools and maps from this configuration', '-c, --config <file>'))
    .option('-v, --verbose', 'show the requests and responses of passed tests too')
    .action(async (file: string, samples: string | undefined, options: TestOptions, command: Command) => {
      const { testScript } = await import('./cli-trial.ts')
      await testScript(context, command, file, samples, options)
    })
  script
    .command('types')
    .description('print the TypeScript declarations for scripts')
    .action((_options: unknown, command: Command) =>
      context.print(command, { declarations: scriptDeclarations }, ({ declarations }) => declarations),
    )

  extendRouteTest(program, async (tested, command) => {
    const { script: drafts = [], data } = command.opts<{ script?: string[]; data?: string }>()
    if (drafts.length === 0 && tested.view.filters?.some(({ name }) => name === 'scripts') !== true) return undefined
    const { testRoute } = await import('./cli-trial.ts')
    return testRoute(context, command, tested, drafts, data)
  })
    .option(
      '--script <name=file>',
      "run this draft in place of a script's source; may be given several times",
      (draft: string, before: string[] = []) => [...before, draft],
    )
    .option('--data <text>', 'the request body that scripts get')
}
