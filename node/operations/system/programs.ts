/** The diagnostics that run a program, without a shell. On an appliance the agent runs them, elsewhere the node. */
import { systemMessages } from '../../../messages/en/system.ts'
import { MessageError } from '../../../messages/message.ts'
import { checkedAddress, checkedHost, checkedNumber, invalid } from './arguments.ts'
import type { Diagnostic, DiagnosticResult } from './schemas.ts'
import { disk } from '../../base/disk/disk.ts'

export const programEnvironment = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', LANG: 'C' }
const limits = { timeout: 40_000, maxBuffer: 1024 * 1024, killSignal: 'SIGKILL' } as const

type Command = readonly [program: string, ...args: string[]]

function commandsOf(request: Diagnostic): readonly Command[] {
  const target = (option: string, { host, source }: Diagnostic<'ping' | 'traceroute'>): string[] => [
    ...(source === undefined ? [] : [option, checkedAddress('source', source)]),
    '--',
    checkedHost('host', host),
  ]
  switch (request.tool) {
    case 'ping': {
      const sizes = [`-c${checkedNumber('count', request.count)}`, `-s${checkedNumber('size', request.size)}`]
      return [['ping', '-n', '-i0.5', '-W2', '-Mdo', ...sizes, ...target('-I', request)]]
    }
    case 'traceroute':
      return [['traceroute', '-n', '-w2', '-q2', ...target('-s', request)]]
    case 'neighbours':
      return [['ip', 'neighbour', 'show']]
    case 'routes':
      return [
        ['ip', 'rule', 'show'],
        ['ip', 'route', 'show', 'table', 'all'],
      ]
    default:
      return invalid(systemMessages.badValue({ field: 'tool' }))
  }
}

async function runCommand([program, ...args]: Command): Promise<DiagnosticResult> {
  const { execFile } = await disk.prepareProgram(program, programEnvironment)
  return new Promise((resolve, reject) => {
    execFile(program, args, { ...limits, env: programEnvironment }, (error, output, errors) => {
      if (error?.code === 'ENOENT') return reject(new MessageError(systemMessages.notInstalled({ program })))
      const isCut = error?.killed === true || error?.code === 'ERR_CHILD_PROCESS_STDIO_MAXBUFFER'
      const note = isCut ? '\n# stopped at the time or size limit\n' : ''
      resolve({ ok: error === null, output: `# ${[program, ...args].join(' ')}\n${output}${errors}${note}` })
    })
  })
}

/** Rejects if a value is invalid or the program is missing. A program's own failure is a result. */
export async function runPrograms(request: Diagnostic): Promise<DiagnosticResult> {
  const results = await Promise.all(commandsOf(request).map(runCommand))
  return { ok: results.every(({ ok }) => ok), output: results.map(({ output }) => output).join('\n') }
}
