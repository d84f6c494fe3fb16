/** Which files `haechi backup --keep` leaves in a directory. */
import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { Command } from 'commander'
import { addBackupCommands } from './backup.ts'

const file = (day, kind = '') => `haechi-6f2c1b34-2026-11-0${day}T020000Z${kind}.backup`

function start(t, ...names) {
  const cwd = mkdtempSync(join(tmpdir(), 'haechi-keep-'))
  t.teardown(() => rmSync(cwd, { recursive: true }))
  for (const name of names) writeFileSync(join(cwd, name), '')
  async function backUp(day, keep, leftOut = '') {
    const headers = { 'content-disposition': `attachment; filename="${file(day)}"`, 'x-haechi-left-out': leftOut }
    const program = new Command()
    addBackupCommands(program, {
      terminal: { cwd, readInput: async () => 'a long passphrase', err: () => undefined },
      connect: async () => ({ answer: async () => ({ headers }) }),
      print: () => undefined,
    })
    await program.parseAsync(['backup', '--passphrase-stdin', '--keep', String(keep)], { from: 'user' })
    return readdirSync(cwd).toSorted()
  }
  return { cwd, backUp }
}

test('bug: an incomplete backup displaces no complete one, neither at once nor later', async (t) => {
  const { backUp } = start(t, file(1), file(2))
  t.deepEqual(await backUp(3, 2, 'certificate a'), [file(1), file(2), file(3, '.incomplete')])
  t.deepEqual(await backUp(4, 2), [file(2), file(3, '.incomplete'), file(4)])
})

test('bug: the new backup stays although others have later dates', async (t) => {
  t.deepEqual(await start(t, file(8), file(9)).backUp(1, 2), [file(1), file(9)])
})

test("other clusters' and schedules' files stay, and only its owner can read the new one", async (t) => {
  const others = [file(1).replace('6f2c1b34', '00000000'), file(1).replace('4-2026', '4_daily_2026')]
  const { cwd, backUp } = start(t, ...others, file(1))
  t.deepEqual(await backUp(2, 1), [others[0], file(2), others[1]])
  t.is(statSync(join(cwd, file(2))).mode & 0o777, 0o600)
})
