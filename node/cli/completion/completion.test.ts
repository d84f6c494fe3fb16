/** The scripts in real shells, as far as those are installed. */
import { execFileSync } from 'node:child_process'
import { chmodSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { makeProgram } from '../program.ts'
import type { Terminal } from '../core/terminal.ts'
import { completionScript } from './scripts.ts'
import { places } from './tree.ts'
import { skipIf, whyNoPrograms } from '../../../vip/testing/prerequisites.ts'

const terminal = {
  out: () => undefined,
  err: () => undefined,
  colour: false,
  env: {},
  interactive: false,
  cwd: '/',
} as unknown as Terminal
const tree = places(await makeProgram(terminal))

const directory = mkdtempSync(join(tmpdir(), 'haechi-completion-'))
test.after.always(() => rmSync(directory, { recursive: true, force: true }))

/** A fake `haechi` that reports its arguments. */
writeFileSync(
  join(directory, 'haechi'),
  '#!/bin/sh\necho "$*" >> "$0.asked"\n[ "$3" = members ] && printf "web/a\\nweb/b\\nshop/a\\n"\n[ "$3" = nodes ] && printf "n1\\nn2\\n%s" "$MORE_NODES"\nexit 0\n',
)
chmodSync(join(directory, 'haechi'), 0o755)
writeFileSync(join(directory, 'my file.yaml'), '')
const env = { ...process.env, PATH: `${directory}:${process.env['PATH']}` }

const questions: readonly (readonly [line: string, answer: readonly string[]])[] = [
  ['haechi stat', ['status']],
  ['haechi vip ', ['add', 'hand-over', 'list']],
  ['haechi member drain we', ['web/a', 'web/b']],
  ['haechi --dir /x member drain s', ['shop/a']],
  ['haechi vip hand-over --to ', ['n1', 'n2']],
  ['haechi drill run hand', ['hand-over']],
  ['haechi node token --role w', ['witness']],
  ['haechi config apply --dry', ['--dry-run']],
  ['haechi config apply --dry-run --js', ['--json']],
  ['haechi config apply -f my', ['my file.yaml']],
  ['haechi member drain web/a ', []],
]

test('the completion tree has every command with its options and arguments', (t) => {
  t.like(
    tree.find(({ path }) => path === ' vip hand-over'),
    { commands: [], arguments: [] },
  )
  t.deepEqual(tree.find(({ path }) => path === ' vip hand-over')!.options.find(({ word }) => word === '--to')!.values, {
    kind: 'names',
    of: 'nodes',
  })
})

const withBash = skipIf(test, whyNoPrograms('bash'))

withBash('bash: commands, options, choices, files, and names from the cluster', (t) => {
  const script = join(directory, 'haechi.bash')
  writeFileSync(script, completionScript('bash', tree))
  for (const [line, answer] of questions) {
    const run = `source "$1"; COMP_LINE="$2" COMP_POINT=\${#2}; _haechi; printf '%s\\n' "\${COMPREPLY[@]}"`
    const out = execFileSync('bash', ['-u', '-c', run, 'bash', script, line], {
      env,
      cwd: directory,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    t.deepEqual(
      out
        .split('\n')
        .filter((text) => text !== '')
        .sort(),
      answer,
      line,
    )
  }
})

withBash('bug: bash ran what the name of a node said', (t) => {
  const script = join(directory, 'haechi.bash')
  writeFileSync(script, completionScript('bash', tree))
  const run = `source "$1"; COMP_LINE="$2" COMP_POINT=\${#2}; _haechi; printf '%s\\n' "\${COMPREPLY[@]}"`
  const out = execFileSync('bash', ['-u', '-c', run, 'bash', script, 'haechi vip hand-over --to n3'], {
    env: { ...env, MORE_NODES: 'n3$(>run-by-bash)' },
    cwd: directory,
    encoding: 'utf8',
  })
  t.is(out, 'n3$(>run-by-bash)\n')
  t.false(existsSync(join(directory, 'run-by-bash')))
})

/** Completes each sample line in a shell. Skipped if the shell is not installed. */
function asks(shell: 'zsh' | 'fish', ask: (script: string, line: string) => readonly string[]): void {
  skipIf(test, whyNoPrograms(shell))(`${shell}: the same`, (t) => {
    const script = join(directory, `haechi.${shell}`)
    writeFileSync(script, completionScript(shell, tree))
    for (const [line, answer] of questions) {
      const out = execFileSync(shell, ask(script, line), {
        env: { ...env, HOME: directory },
        cwd: directory,
        encoding: 'utf8',
        stdio: ['ignore', 'pipe', 'inherit'],
      })
      const found = out
        .split('\n')
        .map((text) => text.split('\t')[0]!)
        .filter((text) => text !== '')
      t.deepEqual([...new Set(found)].sort(), answer, line)
    }
  })
}

asks('fish', (script, line) => ['--no-config', '-c', `source ${script}; complete -C '${line}'`])
// Captures the candidates passed to the completion system, filtered by the typed prefix.
const system = `compdef() { :; }
offer() { local one; for one in "$@"; do [[ "$one" == "\${words[CURRENT]}"* ]] && print -r -- "$one"; done; true; }
compadd() { shift; offer "$@"; }
_describe() { local -a list; list=("\${(@P)@[-1]}"); offer "\${(@)list%%:*}"; }
_files() { offer *; }
source "$1"; words=("\${(@s: :)2}"); CURRENT=$#words; _haechi`
asks('zsh', (script, line) => ['--no-rcs', '-c', system, 'zsh', script, line])
