/** Runs OpenTofu in a scratch directory, with the provider installed. HAECHI_OPENTOFU may also name Terraform. */
import { execFile } from 'node:child_process'
import { symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { Server, ServerCredentials } from '@grpc/grpc-js'
import { bundle } from '../../appliance-image/build/bundle.ts'
import { repository } from '../../appliance-image/build/places.ts'
import { addMethods } from '../../node/features/terraform/cli/grpc.ts'
import type { Methods } from '../../node/features/terraform/cli/protocol.ts'
import { providerSource } from '../../node/features/terraform/mapping.ts'
import { scratchDirectory, type Owner } from '../lab/program.ts'

export const tofuProgram: string = process.env['HAECHI_OPENTOFU'] ?? 'tofu'

/** The command as the packages ship it. OpenTofu starts the provider several times per run, and a bundle starts faster. */
async function bundledCli(t: Owner): Promise<string> {
  const output = scratchDirectory(t)
  await bundle(repository, ['node/cli/main.ts', 'node/features/terraform/cli/main.ts'], output)
  for (const name of ['node_modules', 'package.json']) symlinkSync(join(repository, name), join(output, name))
  return join(output, 'node/cli/main.js')
}

interface Workspace {
  write(file: string, text: string): void
  /** Returns the output, and throws if the exit code is not `expected`. */
  run(command: string, expected?: number): Promise<string>
}

function emptyWorkspace(t: Owner, variables: Record<string, string>): Workspace & { readonly env: NodeJS.ProcessEnv } {
  const cwd = scratchDirectory(t)
  const cache = process.env['NODE_COMPILE_CACHE'] ?? join(cwd, 'cache')
  const env = {
    PATH: process.env['PATH'],
    HOME: cwd,
    CHECKPOINT_DISABLE: '1',
    // Garbage collection takes much of the CPU time of these short runs.
    GOGC: '800',
    TF_INPUT: '0',
    TF_CLI_ARGS: '-no-color',
    NODE_COMPILE_CACHE: cache,
    ...variables,
  }
  return {
    env,
    write: (file, text) => writeFileSync(join(cwd, file), text),
    run: (command, expected = 0) =>
      new Promise((resolve, reject) => {
        execFile(tofuProgram, command.split(' '), { cwd, env, maxBuffer: 2 ** 28 }, (error, stdout, stderr) => {
          if ((error === null ? 0 : error.code) === expected) resolve(stdout + stderr)
          else
            reject(
              new Error(`${command} exited with ${error?.code ?? 0}: ${stdout.slice(-3000)}${stderr.slice(0, 5000)}`),
            )
        })
      }),
  }
}

/** An initialized workspace whose main.tf is `main`. */
export async function tofuWorkspace(t: Owner, main: string, variables: Record<string, string>): Promise<Workspace> {
  const workspace = emptyWorkspace(t, variables)
  await promisify(execFile)(process.execPath, [await bundledCli(t), 'terraform', 'install'], { env: workspace.env })
  workspace.write('main.tf', main)
  await workspace.run('init')
  return workspace
}

/** A workspace whose provider runs in this process, which saves several process starts per command. */
export async function attachedWorkspace(t: Owner, methods: Methods): Promise<Workspace> {
  const socket = join(scratchDirectory(t), 'provider')
  const server = new Server()
  addMethods(server, 'tfplugin6.Provider', methods)
  await promisify(server.bindAsync.bind(server))(`unix:${socket}`, ServerCredentials.createInsecure())
  t.teardown(() => server.forceShutdown())
  const provider = {
    Protocol: 'grpc',
    ProtocolVersion: 6,
    Pid: process.pid,
    Test: true,
    Addr: { Network: 'unix', String: socket },
  }
  const workspace = emptyWorkspace(t, { TF_REATTACH_PROVIDERS: JSON.stringify({ [providerSource]: provider }) })
  workspace.write('provider.tf', `terraform {\nrequired_providers {\nhaechi = { source = "${providerSource}" }\n}\n}\n`)
  return workspace
}
