/** A test process that advertises VIPs through BIRD. It reads one plan per input line, and prints BIRD's status. */
import { createInterface } from 'node:readline'
import type { BirdPlan } from '../bgp/bird-config.ts'
import { Bird } from '../bgp/bird.ts'
import { testDisk } from './disk.ts'

const disk = testDisk()
const bird = new Bird({
  disk,
  directory: process.argv[2]!,
  log: (level, message) => void process.stderr.write(`${level} ${message}\n`),
})
createInterface({ input: process.stdin })
  .on('line', (line) => {
    void (async () => {
      if (line === 'stop') await bird.stop()
      else if (line === 'stall' || line === 'resume') disk[line]()
      else if (line !== 'status') await bird.configure(JSON.parse(line) as BirdPlan)
      await bird.poll()
      process.stdout.write(`${JSON.stringify(bird.status())}\n`)
    })()
  })
  .on('close', () => void bird.stop().then(() => process.exit(0)))
