import { mock } from 'node:test'
import test from 'ava'
import { textOf } from '../../../messages/message.ts'
import { ChildChannel, type ChildLink } from './child-channel.ts'

/** The error of a request to hold a VIP, if the child responds after `seconds`. */
async function holdError(seconds: number, isAlive: boolean, isRunnable = false): Promise<string> {
  const channel = new ChildChannel()
  const ids: number[] = []
  channel.attach({ send: ({ id }: { id: number }) => ids.push(id) } as unknown as ChildLink, () => [
    { isRunnable, cpuMs: 0, queuedMs: 0 },
  ])
  mock.timers.enable({ apis: ['setTimeout', 'setInterval'] })
  try {
    const result = channel.hold(['127.0.0.100'])
    for (let second = 0; second < seconds; second++) {
      if (isAlive) channel.heard()
      mock.timers.tick(1000)
    }
    channel.resolve(ids[0]!, { error: '' })
    return textOf(await result)
  } finally {
    mock.timers.reset()
  }
}

test.serial('a bind-mode VIP waits for a data plane that takes 20 s to load its configuration', async (t) => {
  t.is(await holdError(20, true), '')
})

test.serial('a bind-mode VIP waits for a silent data plane that waits for a CPU', async (t) => {
  t.is(await holdError(20, false, true), '')
})

test.serial('a bind-mode VIP fails after 5 s of silence, or after a minute without a response', async (t) => {
  t.is(await holdError(5, false), 'the data plane did not respond')
  t.is(await holdError(60, true), 'the data plane did not respond')
})
