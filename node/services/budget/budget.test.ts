import { mkdtempSync, readFileSync, rmSync, existsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mock } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import test from 'ava'
import type { Budget, BudgetRules } from '../../observe/budget/budget.ts'
import { type Outcome, outcomeOfResponse, retryAfterOf } from '../../observe/budget/outcome.ts'
import type { ServiceCluster } from '../context.ts'
import { Peers } from '../peers.ts'
import { testContext } from '../testing/context.ts'
import { BudgetService } from './service.ts'
import { linkedBudgets } from './testing/nodes.ts'

const rules: BudgetRules = { service: 'https://a.test/', scope: 'cluster', intervalMs: 600_000, minIntervalMs: 10_000 }
const withSecret: BudgetRules = { ...rules, scope: 'node', credential: 'reader:hunter2' }
let nowMs: number = Date.UTC(2027, 0, 1)
mock.method(Date, 'now', () => nowMs)

/** @returns the seconds at which any of the budgets made an attempt */
async function attempts(budgets: Budget[], seconds: number, outcome: Outcome, when?: 'early'): Promise<number[]> {
  const times: number[] = []
  for (let second = 0; second < seconds; second++, nowMs += 1000) {
    const attempt = (): Promise<Outcome> => Promise.resolve(outcome).finally(() => times.push(second))
    await Promise.all(budgets.map(async (budget) => budget.runIfDue(attempt, when)))
  }
  return times
}

const onNodes = (given: BudgetRules): Budget[] => linkedBudgets(3).map((budgets) => budgets.of(given))

test.serial('the nodes share one interval, and one back-off that doubles up to the interval', async (t) => {
  t.deepEqual(await attempts(onNodes(rules), 1300, { result: 'ok' }), [0, 600, 1200])
  t.deepEqual(await attempts(onNodes(rules), 1300, { result: 'failed' }), [0, 10, 30, 70, 150, 310, 630, 1230])
})

test.serial('neither an early attempt nor nextInMs goes below the minimum interval', async (t) => {
  t.deepEqual(await attempts(onNodes(rules), 25, { result: 'ok' }, 'early'), [0, 10, 20])
  t.deepEqual(await attempts(onNodes(rules), 25, { result: 'ok', nextInMs: 1 }), [0, 10, 20])
})

test.serial('Retry-After stops other tasks on other nodes, but no user', async (t) => {
  const [a, b] = linkedBudgets(2)
  a!.of(rules).record(outcomeOfResponse(429, { 'retry-after': '3600' }, nowMs))
  const other = b!.of({ ...rules, scope: 'node', task: 'other' })
  t.true(other.allowsUserRequest)
  t.deepEqual(await attempts([other], 3700, { result: 'ok' }, 'early').then((times) => times[0]), 3600)
})

test.serial('Retry-After is read as seconds or as a date, and is at most a day', (t) => {
  const date = 'Mon, 04 Jan 2027 10:00:00 GMT'
  t.is(retryAfterOf({ 'retry-after': 'Mon, 04 Jan 2027 10:02:00 GMT', date }, 0), 120_000)
  t.is(retryAfterOf({ 'retry-after': '99999999999' }, 0), 24 * 3600_000)
  for (const value of ['-1', 'soon', undefined]) t.is(retryAfterOf({ 'retry-after': value }, 0), undefined)
})

test.serial('three nodes try a refused credential once in 4 hours, and a changed one at once', async (t) => {
  const nodes = linkedBudgets(3)
  const budgets = nodes.map((node) => node.of(withSecret))
  t.deepEqual(await attempts(budgets, 5 * 3600, { result: 'refused' }), [0, 4 * 3600])
  t.is(nodes[0]!.of({ ...withSecret, credential: 'reader:corrected' }).waitMs, 0)
  budgets[2]!.record({ result: 'ok' })
  t.false(budgets[0]!.isRefused)
})

test.serial('constant user requests cause at most 3 refusals in any 4 hours', (t) => {
  const budgets = onNodes(withSecret)
  const times: number[] = []
  for (let second = 0; second < 24 * 3600; second += 10, nowMs += 10_000)
    for (const budget of budgets) {
      if (!budget.allowsUserRequest) continue
      times.push(second)
      budget.record({ result: 'refused' })
    }
  t.deepEqual(times.slice(0, 3), [0, 180, 3780])
  t.true(times.slice(3).every((second, index) => second - times[index]! > 4 * 3600))
})

test.serial('a clock that is set back does not lengthen a wait', (t) => {
  const [budget] = onNodes(rules)
  budget!.record({ result: 'ok' })
  nowMs -= 365 * 24 * 3600_000
  t.is(budget!.waitMs, rules.intervalMs)
})

test.serial('a refusal survives a restart, in a file without the secret or the URL', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-budget-'))
  t.teardown(() => rmSync(directory, { recursive: true }))
  const start = async (): Promise<Budget> => {
    const service = new BudgetService(testContext({ peers: new Peers(), cluster: { directory } as ServiceCluster }))
    service.start()
    while (service.budgets.isLoading) await sleep(5)
    return service.budgets.of(withSecret)
  }
  const file = join(directory, 'budgets.json')
  ;(await start()).record({ result: 'refused' })
  while (!existsSync(file)) await sleep(5)
  t.notRegex(readFileSync(file, 'utf8'), /hunter2|a\.test/)
  t.is((await start()).waitMs, 4 * 3600_000)
})
