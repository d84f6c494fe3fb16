/** The reference datacenter for a test file, and grey failures in it, checked without time bounds. */
import { randomBytes } from 'node:crypto'
import type { ExecutionContext } from 'ava'
import { casesNamed, type GreyCase } from '../drills/grey-cases.ts'
import { recentLogs, runGreyCase, type GreyRunOptions } from '../drills/grey-run.ts'
import { wrongBehaviour } from '../drills/grey-verdict.ts'
import { seededRandom } from '../drills/measure/random.ts'
import { checkpoint } from '../lab/checkpoint.ts'
import { datacenterDocument } from '../lab/datacenter.ts'
import { createLab, openLab } from '../lab/lab.ts'

export class DatacenterSite {
  readonly lab = openLab({ name: `t${randomBytes(4).toString('hex')}`, kind: 'datacenter' })
  #started: ReturnType<typeof checkpoint> | undefined

  /** Builds the site on the first call. Each call starts the cluster from its initial state. */
  async restart(env?: NodeJS.ProcessEnv): Promise<void> {
    const restart = await (this.#started ??= this.#build())
    await restart(env)
  }

  /** Runs a case of the `grey` drill on a restarted cluster. */
  async check(
    t: ExecutionContext,
    name: string,
    options: Partial<Pick<GreyRunOptions, 'inspect'> & Pick<GreyCase, 'lengthMs'>> & {
      readonly prepare?: () => Promise<unknown>
    } = {},
  ): Promise<void> {
    t.timeout(240_000)
    const { lab } = this
    const { lengthMs, prepare, ...rest } = options
    await this.restart()
    await prepare?.()
    const wanted = { ...casesNamed(name)[0]!, ...(lengthMs === undefined ? {} : { lengthMs }) }
    const found = await runGreyCase(wanted, { lab, document: datacenterDocument(), random: seededRandom(1), ...rest })
    t.deepEqual(wrongBehaviour(wanted, found), [], recentLogs(lab))
  }

  async destroy(): Promise<void> {
    if (this.#started !== undefined) await this.lab.destroy()
  }

  async #build(): ReturnType<typeof checkpoint> {
    await createLab(this.lab.plan)
    await this.lab.startCluster()
    return await checkpoint(this.lab)
  }
}
