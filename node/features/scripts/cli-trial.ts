/** Runs scripts for `haechi script test` and `haechi route-test`, and prints the results. */
import { readFileSync } from 'node:fs'
import { parse, resolve } from 'node:path'
import type { Command } from 'commander'
import type { RouteTestAddition, TestedRoute } from '../../cli/commands/config/routes.ts'
import { problemLines, readFiles, textOf } from '../../cli/core/config-files.ts'
import type { CommandContext } from '../../cli/core/context.ts'
import { exit, Failure, printable, type Terminal } from '../../cli/core/terminal.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { validateInput } from '../../config/typed.ts'
import type { ScriptTestView } from './api-schemas.ts'
import { runSamples, sampleProblem, syntaxProblems, withDrafts } from './api-trial.ts'
import { mismatches, readSamples, sampleOf, type Samples } from './cli-samples.ts'
import { Revision } from '../../config/revision/revision.ts'

export interface TestOptions {
  readonly config?: readonly string[]
  readonly verbose?: boolean
}

const listener = 'test'

function readText({ cwd }: Terminal, file: string): string {
  try {
    return textOf(file, readFileSync(resolve(cwd, file)))
  } catch (error) {
    throw error instanceof Failure ? error : new Failure(`${file} cannot be read: ${(error as Error).message}`)
  }
}

export async function testScript(
  context: CommandContext,
  command: Command,
  file: string,
  samplesFile: string | undefined,
  options: TestOptions,
): Promise<void> {
  const { terminal } = context
  const input = readSamples(
    samplesFile ?? '',
    samplesFile === undefined ? 'tests: [{}]' : readText(terminal, samplesFile),
  )
  const base = options.config === undefined ? undefined : await readFiles(options.config, terminal)
  if (base?.ok === false) throw new Failure(problemLines(base.problems))
  const document = documentFor(file, readText(terminal, file), input, base?.document)
  const samples = input.tests.map(sampleOf)
  const { expanded } = new Revision(document)
  for (const [at, sample] of samples.entries()) {
    const problem = sampleProblem(expanded, listener, sample)
    if (problem !== undefined)
      throw input.failure({ ...problem, field: `/tests/${at}${problem.field.replace('source', 'from')}` })
  }
  const results = await runSamples(document, listener, samples)
  const tests = input.tests.map(({ method = 'GET', url = '/', name = `${method} ${url}`, expect = {} }, at) => ({
    name,
    problems: mismatches(expect, results[at]!),
    result: results[at]!,
  }))
  const failed = tests.filter(({ problems }) => problems.length > 0).length
  const lines = tests.flatMap(({ name, problems, result }, at) => {
    const hasDetails = options.verbose === true || problems.length > 0 || input.tests[at]!.expect === undefined
    const details = hasDetails ? [...problems, ...resultLines(result)] : []
    return [`${problems.length === 0 ? 'ok  ' : 'FAIL'} ${name}`, ...details.map((line) => `     ${line}`)]
  })
  context.print(command, { passed: tests.length - failed, failed, tests }, () => joined(lines))
  if (failed > 0) throw new Failure(`${failed} of ${tests.length} tests failed`)
}

/** One listener that runs the script, and sends requests to the first pool. */
function documentFor(
  file: string,
  source: string,
  input: Samples,
  base: ConfigurationDocument | undefined,
): ConfigurationDocument {
  const name = /[a-z]([a-z0-9-]{0,60}[a-z0-9])?/.exec(parse(file).name.toLowerCase())?.[0] ?? 'script'
  const members = new Map<string, string[]>()
  const ofBase = (base === undefined ? [] : new Revision(base).expanded.pools).flatMap((pool) => [
    pool.name,
    ...pool.members.map((one) => `${pool.name}/${one.name}`),
  ])
  for (const entry of new Set([...(input.pools ?? []), ...ofBase])) {
    const [pool = '', ...member] = entry.split('/')
    members.set(pool, [...(members.get(pool) ?? []), ...member])
  }
  if (members.size === 0) members.set('default', [])
  const pools = [...members].map(([pool, names]) => ({
    name: pool,
    members: names.map((member, at) => ({ name: member, address: '192.0.2.3', port: at + 1 })),
  }))
  const result = validateInput({
    haechi: 1,
    pools,
    maps: input.maps ?? base?.maps ?? [],
    scripts: [{ name, source }],
    listeners: [{ name: listener, address: '192.0.2.2', port: 80, pool: pools[0]!.name, scripts: [name] }],
  })
  const problems = result.ok ? syntaxProblems(new Revision(result.document).expanded) : result.problems
  if (result.ok && problems.length === 0) return result.document
  const problem = problems[0]!
  if (problem.field.startsWith('/scripts')) throw new Failure(printable(`${file}: ${problem.message}`))
  throw input.failure(problem.field.startsWith('/maps') ? problem : { ...problem, field: '/pools' })
}

/** @param drafts each as `NAME=FILE` */
export async function testRoute(
  context: CommandContext,
  command: Command,
  { request, revision }: TestedRoute,
  drafts: readonly string[],
  body = '',
): Promise<RouteTestAddition> {
  const scripts = drafts.map((draft) => {
    const [, name, file] = /^([^=]+)=(.+)$/.exec(draft) ?? []
    if (name === undefined || file === undefined) throw new Failure('--script expects NAME=FILE', exit.usage)
    return { name, source: readText(context.terminal, file) }
  })
  const sample = { ...request, headers: [...request.headers], body }
  let result: ScriptTestView
  if (revision === undefined) {
    const api = await context.connect(command)
    result = await api.call<ScriptTestView>('POST', '/route-test/scripts', { body: { ...sample, scripts } })
  } else {
    const read = await withDrafts(revision, scripts)
    if (!read.ok) throw new Failure(problemLines(read.problems))
    const { expanded } = revision.next(read.document)
    const problem = syntaxProblems(expanded)[0] ?? sampleProblem(expanded, request.listener, sample)
    if (problem !== undefined) throw new Failure(problemLines([problem]))
    result = (await runSamples(read.document, request.listener, [sample]))[0]!
  }
  const error = result.error === '' ? [] : [result.error]
  return {
    fields: { scripts: result },
    text: joined(['', 'With scripts (members are simulated, guards are skipped):', ...error, ...resultLines(result)]),
  }
}

const joined = (lines: readonly string[]): string => lines.map((line) => `${printable(line)}\n`).join('')

const contentLines = ({ headers, body }: Omit<ScriptTestView['response'], 'status'>): string[] =>
  [
    ...headers.map(({ name, value }) => `${name}: ${value}`),
    ...(body === '' ? [] : ['', ...body.trimEnd().split(/\r?\n/)]),
  ].map((line) => `  ${line}`)

function resultLines({ subrequests, forwarded, response, logs, counters }: ScriptTestView): string[] {
  return [
    ...[...subrequests, ...(forwarded === undefined ? [] : [forwarded])].flatMap((one) => [
      `${one === forwarded ? 'Request' : 'Subrequest'} to ${one.pool}/${one.member}: ${one.method} ${one.target}`,
      ...contentLines(one),
    ]),
    `Response: ${response.status || 'incomplete'}`,
    ...contentLines(response),
    ...logs.map((line) => `Log: ${line}`),
    ...counters.map(({ name, value }) => `Counter: ${name} +${value}`),
  ]
}
