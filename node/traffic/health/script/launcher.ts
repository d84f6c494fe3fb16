/**
 * Entry point of the thread that starts the programs of script checks. Starting a program blocks until its file has been
 * read, so a disk that stalls at that moment would otherwise stop all health checks.
 */
import { spawn } from 'node:child_process'
import { statSync } from 'node:fs'
import { setPriority } from 'node:os'
import { join } from 'node:path'
import { parentPort } from 'node:worker_threads'
import { healthMessages } from '../../../../messages/en/health.ts'
import type { Message } from '../../../../messages/message.ts'
import { shortageText } from '../probe/shortage.ts'
import { ended, killGroup, notStarted, type FromLauncher, type Outcome, type Run } from './run.ts'

const send = (message: FromLauncher): void => parentPort!.postMessage(message)

const failureOf = (script: string, error: NodeJS.ErrnoException): Message =>
  shortageText(error) ?? healthMessages.scriptFailed({ script, cause: error.code ?? error.message.slice(0, 100) })

function launch({ directory, script, args, process: cell }: Run, end: (outcome: Outcome) => void): void {
  const file = statSync(join(directory, script), { throwIfNoEntry: false })
  if (file === undefined) return end({ fault: healthMessages.scriptMissing({ script }) })
  if (!file.isFile()) return end({ fault: healthMessages.scriptNotAFile({ script }) })
  // Anyone with write access could run code as this node.
  if ((file.mode & 0o022) !== 0) return end({ fault: healthMessages.scriptWritable({ script }) })
  if (Atomics.load(cell, 0) === ended) return
  const child = spawn(join(directory, script), args, {
    cwd: directory,
    stdio: 'ignore',
    shell: false,
    // A separate process group, so that the script's children can be killed with it.
    detached: true,
    // Nothing of this process's environment, which may hold secrets.
    env: { PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', LANG: 'C.UTF-8' },
  })
  child.on('error', (error) => end({ fault: failureOf(script, error) }))
  const { pid } = child
  if (pid === undefined) return
  if (Atomics.compareExchange(cell, 0, notStarted, pid) === ended) return killGroup(pid)
  child.on('exit', (code, signal) => {
    Atomics.store(cell, 0, ended)
    killGroup(pid)
    end(signal === null ? { code: code! } : { signal })
  })
  try {
    // The script would otherwise inherit this thread's priority (`proxy/worker/thread-priority.ts`).
    setPriority(pid, 0)
  } catch {
    // The script has already exited, or permission was denied.
  }
}

parentPort!.on('message', (run: Run) => {
  const end = (outcome: Outcome): void => send({ id: run.id, outcome })
  try {
    launch(run, end)
  } catch (error) {
    end({ fault: failureOf(run.script, error as NodeJS.ErrnoException) })
  }
})
send('ready')
