/** `haechi kubernetes check`: chooses the source and the settings, and prints the report. */
import type { Command } from 'commander'
import { MessageError } from '../../../../messages/message.ts'
import { problemLines, readFiles } from '../../../cli/core/config-files.ts'
import type { CommandContext } from '../../../cli/core/context.ts'
import { exit, Failure, paint, printable, type Terminal } from '../../../cli/core/terminal.ts'
import { controllersOf } from '../../../config/change/managed.ts'
import { checkObjects, type CheckReport } from '../service/check/check.ts'
import { clusterSource } from '../service/check/source.ts'
import type { Target } from '../service/check/target.ts'
import { createClient } from '../service/client/client.ts'
import { readKubeconfig, type KubeconfigOptions } from './kubeconfig.ts'
import { readManifests } from './manifests.ts'
import { Revision } from '../../../config/revision/revision.ts'

export interface CheckOptions extends KubeconfigOptions {
  readonly live?: boolean
  readonly class?: string
  readonly namespace?: string
  readonly config?: readonly string[]
  readonly connection?: string
}

const colours = { served: 'green', changed: 'yellow', unchecked: 'yellow', blocked: 'red', refused: 'red' } as const

export async function runCheck(
  paths: readonly string[],
  options: CheckOptions,
  command: Command,
  context: CommandContext,
): Promise<void> {
  const { terminal } = context
  const isLive = (options.live ?? options.kubeconfig ?? options.context) !== undefined
  const hasPaths = paths.length > 0
  if (isLive === hasPaths)
    throw new Failure('name either manifests (- for standard input), or a cluster with --live', exit.usage)
  if (isLive && options.namespace !== undefined)
    throw new Failure('--namespace is for manifests; a cluster is checked as a whole', exit.usage)
  if ([...new Set(paths), options.config, options.kubeconfig].filter((path) => path === '-').length > 1)
    throw new Failure('only one file can come from standard input', exit.usage)
  const target = await targetOf(options, terminal)
  const client = isLive ? createClient(await readKubeconfig(options, terminal)) : undefined
  try {
    const source =
      client === undefined
        ? await readManifests(paths, options.namespace ?? 'default', terminal)
        : clusterSource(client)
    const report = await checkObjects(
      source,
      options.class?.split(',').map((name) => name.trim()),
      target,
    )
    if (report.objects.length === 0)
      throw new Failure(
        'there is no Ingress, LoadBalancer Service, Gateway or route to check',
        exit.error,
        printable(report.notes.join('\n')),
      )
    context.print(command, report, () => describe(report, terminal))
    const { blocked, refused, changed, unchecked } = report.summary
    if (blocked + refused > 0) throw new Failure('', exit.changeFailed)
    if (changed + unchecked > 0) throw new Failure('', exit.different)
  } catch (error) {
    throw error instanceof MessageError ? new Failure(error.message) : error
  } finally {
    client?.close()
  }
}

async function targetOf({ config, connection }: CheckOptions, terminal: Terminal): Promise<Target | undefined> {
  if (config === undefined) {
    if (connection !== undefined) throw new Failure('--connection requires --config', exit.usage)
    return undefined
  }
  const reading = await readFiles(config, terminal)
  if (!reading.ok) throw new Failure(problemLines(reading.problems))
  const { document } = reading
  const names = controllersOf(document)
  const name = connection ?? (names.length === 1 ? names[0]! : '')
  const settings = document.discovery?.kubernetes.find((one) => one.name === name)?.controller
  if (settings !== undefined) return { active: new Revision(document), connection: name, settings }
  throw new Failure(
    `select a controller of ${config.join(', ')} with --connection; it has ${names.join(', ') || 'none'}`,
    exit.usage,
  )
}

function describe({ objects, summary, notes }: CheckReport, terminal: Terminal): string {
  const lines = objects.flatMap(({ result, kind, namespace, name, addresses, reasons }) => [
    paint(terminal, colours[result], result.padEnd(10)) +
      printable([kind, namespace === '' ? name : `${namespace}/${name}`, ...addresses].join(' ')),
    ...reasons.map((reason) => `          - ${printable(reason).replaceAll('\n', ' ')}`),
  ])
  const counts = Object.entries(summary).flatMap(([result, count]) => (count === 0 ? [] : `${count} ${result}`))
  return [...lines, '', counts.join(', '), ...notes.map((note) => printable(note)), ''].join('\n')
}
