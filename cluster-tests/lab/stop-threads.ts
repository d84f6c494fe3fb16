/**
 * `node stop-threads.ts TID…` stops threads with ptrace(2), as if they were stuck in a system call or in native code.
 * They continue when this process ends, and it ends when their process does.
 */
import koffi from 'koffi'

const PTRACE_SEIZE = 0x4206
const PTRACE_INTERRUPT = 0x4207
const WALL = 0x40000000

const library = koffi.load(null)
const ptrace = library.func('long ptrace(int request, int thread, void *address, void *data)')
const waitpid = library.func('int waitpid(int pid, void *status, int options)')

for (const thread of process.argv.slice(2).map(Number)) {
  if (ptrace(PTRACE_SEIZE, thread, null, null) !== 0 || ptrace(PTRACE_INTERRUPT, thread, null, null) !== 0)
    throw new Error(`ptrace of thread ${thread}: errno ${koffi.errno()}`)
}
// A parent learns of its child's end only after the tracer has reaped the traced threads.
while (waitpid(-1, null, WALL) > 0);
