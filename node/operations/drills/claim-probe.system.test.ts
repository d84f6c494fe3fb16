/** The probe with its real thread, on the loopback interface. */
import { setImmediate } from 'node:timers/promises'
import test from 'ava'
import { skipIf } from '../../../vip/testing/prerequisites.ts'
import { collectGarbage } from '../../traffic/proxy/runtime/memory-pressure.ts'
import { ClaimProbe, mayWatchClaims } from './claim-probe.ts'

const withRawSockets = skipIf(test, mayWatchClaims() ? '' : 'needs CAP_NET_RAW')
const options = { vip: '127.0.0.9', interface: 'lo', mac: '02:00:00:00:00:01', maxSamples: 10 }

withRawSockets('a running probe does not keep the results that were taken from it', async (t) => {
  const probe = new ClaimProbe(options)
  t.teardown(() => probe.take(true))
  await probe.ready()
  const first = await probe.take(false).then((seen) => new WeakRef(seen))
  await probe.take(false)
  await setImmediate()
  collectGarbage()
  t.is(first.deref(), undefined)
})

test('a failure of the thread rejects the pending request for claims, and later ones', async (t) => {
  const probe = new ClaimProbe({ ...options, interface: 'missing0' })
  for (const isLast of [false, true])
    t.is(await probe.take(isLast).catch(({ message }) => message), 'no interface missing0')
})
