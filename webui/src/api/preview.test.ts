import { mock } from 'node:test'
import test from 'ava'
import { confirmedPreview } from './preview.ts'

test.serial(
  'an empty preview needs a quorum and is repeated after catching up; one with changes needs none',
  async (t) => {
    let [changes, hasQuorum] = [1, false]
    const fetch = mock.method(globalThis, 'fetch', async (url: string) => {
      t.is(url, '/api/v1/config?consistency=linearizable')
      if (!hasQuorum) return Response.json({ status: 503, code: 'no-quorum' }, { status: 503 })
      changes = 2
      return Response.json({})
    })
    t.teardown(() => fetch.mock.restore())
    const preview = () =>
      confirmedPreview(
        async () => changes,
        (count) => count === 0,
      )
    t.is(await preview(), 1)
    changes = 0
    await t.throwsAsync(preview, { code: 'no-quorum' })
    hasQuorum = true
    t.is(await preview(), 2)
  },
)
