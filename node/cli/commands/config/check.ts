/** `haechi config check`: the errors, warnings and hard effects that need no cluster. */
import type { Command } from 'commander'
import { coded } from '../../../../messages/message.ts'
import { inStored } from '../../../config/expansion/origins.ts'
import { atOnce } from '../../../base/slices/steps.ts'
import { hazardsOf, unreadyKinds } from '../../../changes/effects/hazards.ts'
import { redirectLoops } from '../../../changes/redirect-loops/loops.ts'
import { submissionErrors, warningsOf } from '../../../config/submission/submission.ts'
import type { Problem } from '../../../config/schema/document.ts'
import { filesHelp, problemLines, readFiles } from '../../core/config-files.ts'
import type { CommandContext } from '../../core/context.ts'
import { Failure } from '../../core/terminal.ts'
import { Revision } from '../../../config/revision/revision.ts'

export function addCheckCommand(config: Command, { terminal, print }: CommandContext): void {
  config
    .command('check')
    .description('validate files or directories offline; errors give the line and field')
    .argument('<file...>', filesHelp)
    .option('--strict', 'fail if the file has a hard effect')
    .action(async (paths: string[], { strict }: { strict?: true }, command: Command) => {
      const failure = (text: string): Failure => new Failure(command.optsWithGlobals().json === true ? '' : text)
      const file = paths.join(', ')
      const result = await readFiles(paths, terminal)
      const empty = new Revision({ haechi: 1, vips: [], pools: [], listeners: [] })
      const errorsOf = (draft: Revision): Problem[] => [...submissionErrors(draft), ...redirectLoops(draft)]
      const problems = result.ok ? result.locate(errorsOf(empty.next(result.document))) : result.problems
      if (!result.ok || problems.length > 0) {
        print(command, { valid: false, problems }, () => '')
        throw failure(problemLines(problems))
      }
      const revision = empty.next(result.document)
      const hazards = inStored(revision.expansion, atOnce(hazardsOf(empty, revision)))
      // Offline, any site may have clients.
      const effects = hazards.map(({ message, ...hazard }) => ({
        ...hazard,
        isHard: hazard.isHard || unreadyKinds.has(hazard.kind),
        text: message.text,
      }))
      const warnings = result.locate([
        ...hazards.map(({ field = '', message }) => ({ field, ...coded('message', message) })),
        ...warningsOf(revision),
      ])
      for (const warning of warnings) terminal.err(`warning: ${problemLines([warning])}\n`)
      const found = { ...(warnings.length > 0 && { warnings }), ...(effects.length > 0 && { effects }) }
      const fails = strict === true && effects.some(({ isHard }) => isHard)
      print(command, { valid: true, problems, ...found }, () => (fails ? '' : `${file}: valid\n`))
      if (fails) throw failure(`${file} has a hard effect, and --strict allows none`)
    })
}
