import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import test, { type ExecutionContext } from 'ava'
import type { ServiceCluster } from '../../../services/context.ts'
import { testContext } from '../../../services/testing/context.ts'
import { sampleRefusals } from '../testing/refusals.ts'
import { ExplainService } from './service.ts'
import { stallDisk } from '../../../base/disk/testing/stall.ts'

const [sample] = sampleRefusals()
const aged = (days: number) => ({ ...sample!, id: `day-${days}`, time: Date.now() - days * 86_400_000 })
const idsOf = async (service: ExplainService): Promise<string[]> =>
  (await service.list({})).refusals.map(({ id }) => id)

function machine(t: ExecutionContext) {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-explain-'))
  t.teardown(() => rmSync(directory, { recursive: true, force: true }))
  const state = { isCurrent: true, document: {} as { failedRequests?: { retentionDays: number } } }
  const cluster = { directory, isCurrent: () => state.isCurrent, state: () => state } as unknown as ServiceCluster
  const warnings: string[] = []
  const start = (): ExplainService => {
    const service = new ExplainService(testContext({ cluster, log: (_level, text) => void warnings.push(text) }))
    service.start()
    return service
  }
  return { directory, file: join(directory, 'failed-requests.log'), state, warnings, start }
}

test.serial('records survive a restart and a damaged line, and expire in the file too', async (t) => {
  const { file, state, start } = machine(t)
  const first = start()
  for (const days of [20, 6, 0]) first.add(aged(days))
  await first.stop()
  appendFileSync(file, '\0\0\n["cut",1,"a","b"]\t{"id"')

  state.isCurrent = false
  const second = start()
  await second.stop()
  second.everySecond()
  t.deepEqual(await idsOf(second), ['day-0', 'day-6', 'day-20'], 'the setting is not known yet')
  state.isCurrent = true
  for (const [document, ids] of [
    [{ failedRequests: { retentionDays: 30 } }, ['day-0', 'day-6', 'day-20']],
    [{}, ['day-0', 'day-6']],
    [{ failedRequests: { retentionDays: 1 } }, ['day-0']],
  ] as const) {
    state.document = document
    second.everySecond()
    await second.stop()
    t.deepEqual(await idsOf(second), [...ids])
    t.is(readFileSync(file, 'utf8').split('\n').length - 1, ids.length)
  }
})

test.serial('a stalled or failing disk keeps no record from being found, and gets them afterwards', async (t) => {
  const { directory, file, warnings, start } = machine(t)
  const endStall = stallDisk(directory)
  const service = start()
  service.add(aged(0))
  t.deepEqual(await idsOf(service), ['day-0'])
  rmSync(directory, { recursive: true })
  endStall()
  await service.stop()
  await service.stop()
  t.is(warnings.length, 1)
  mkdirSync(directory)
  await service.stop()
  t.regex(readFileSync(file, 'utf8'), /day-0/)
})

test.serial('bug: many records are decompressed at once for the file; only a stop may do that', async (t) => {
  const { file, start } = machine(t)
  const service = start()
  await service.stop()
  const pathOf = (at: number): string => `/${'가'.repeat(100)}${at}`
  for (let at = 0; at < 600; at++) service.add({ ...aged(0), id: `id-${at}`, path: pathOf(at) })
  service.everySecond()
  await sleep(500)
  t.false(existsSync(file))
  await service.stop()
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n')
  const paths = lines.map((line) => JSON.parse(line.split('\t')[1]!).path)
  t.deepEqual(paths, [...Array(600).keys()].map(pathOf))
})
