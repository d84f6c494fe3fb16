import test from 'ava'
import { describeLoad } from './machine-load.ts'

test('time that was lost before the first sample does not count', (t) => {
  const samples = [0, 1000, 2000].map((atMs) => ({ atMs, hypervisor: 700, disk: 9000, memory: 40 }))
  t.is(describeLoad(samples), 'time lost to hypervisor 0 %, disk 0 %, memory 0 %; longest pause 0.0 s')
})

test('a stalled machine shows the share of each cause, and its longest pause', (t) => {
  t.is(
    describeLoad([
      { atMs: 5000, hypervisor: 100, disk: 100, memory: 100 },
      { atMs: 8000, hypervisor: 1100, disk: 100, memory: 100 },
      { atMs: 24_000, hypervisor: 10_100, disk: 2100, memory: 100 },
      { atMs: 25_000, hypervisor: 10_100, disk: 2100, memory: 300 },
    ]),
    'time lost to hypervisor 50 %, disk 10 %, memory 1 %; longest pause 15.0 s',
  )
})
