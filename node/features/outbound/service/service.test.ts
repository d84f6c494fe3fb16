/** How often a proxy sees a password that it refuses. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { mock } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import test, { type ExecutionContext } from 'ava'
import { sendOutbound } from '../../../base/http-client/outbound.ts'
import { validateDocument } from '../../../config/validate.ts'
import { testContext } from '../../../services/testing/context.ts'
import { OutboundService } from './service.ts'
import { effectiveOf } from '../../../config/testing/revisions.ts'

/** Only the proxy of the test is contacted. */
const destination = new URL('http://192.0.2.1/')
let nowMs: number = Date.UTC(2027, 0, 1)
mock.method(Date, 'now', () => nowMs)

const request = (): Promise<number> =>
  sendOutbound(destination, { allowed: 'any' }).then(
    ({ status, body }) => (body.destroy(), status),
    () => 0,
  )

async function setUp(t: ExecutionContext) {
  const proxy = { password: 'right', refusedMs: [] as number[] }
  const server = createServer(({ headers }, response) => {
    const isRight = headers['proxy-authorization'] === `Basic ${btoa(`haechi:${proxy.password}`)}`
    if (!isRight) proxy.refusedMs.push(nowMs)
    response.writeHead(isRight ? 200 : 407).end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => server.close())
  const service = new OutboundService(testContext())
  const configure = (password: string): void => {
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    const checked = validateDocument({ haechi: 1, outboundProxy: { url, user: 'haechi', password } })
    if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
    service.configure(effectiveOf(checked.document))
  }
  configure('wrong')
  return { proxy, service, configure, isFailing: (): boolean => service.dependencies()[0]!.contact!.isFailing }
}

test.serial('bug: a wrong password is sent at most 3 times in 4 hours, and a changed one at once', async (t) => {
  const { proxy, service, configure, isFailing } = await setUp(t)
  for (const endMs = nowMs + 24 * 3600_000; nowMs < endMs; nowMs += 60_000) {
    await Promise.all([request(), request(), request(), request()])
    service.everySecond()
    if (!isFailing()) t.fail('the finding has ended')
  }
  const { refusedMs } = proxy
  t.true(refusedMs.length > 3 && refusedMs.slice(3).every((ms, at) => ms - refusedMs[at]! > 4 * 3600_000))
  configure('right')
  while (isFailing()) await sleep(5, service.everySecond())
  t.is(await request(), 200)
})

test.serial('the test command ends the pause after a repair at the proxy', async (t) => {
  const { proxy, service, isFailing } = await setUp(t)
  await request()
  proxy.password = 'wrong'
  t.is(await request(), 0)
  t.is((await service.test(destination)).status, 200)
  t.deepEqual([await request(), isFailing()], [200, false])
})
