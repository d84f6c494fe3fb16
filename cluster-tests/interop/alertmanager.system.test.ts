/** Alarms against a real Alertmanager. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { alarmOf, deliverOnce, destinationOf } from '../../node/operations/alarms/testing/notices.ts'
import { accepts, scratchDirectory, startProgram, testWith } from './programs.ts'
import { freePort } from '../../testing/ports.ts'

interface Alert {
  readonly labels: Readonly<Record<string, string>>
  readonly annotations: Readonly<Record<string, string>>
  readonly startsAt: string
}

testWith('prometheus-alertmanager')(
  'an alert fires, is repeated by the next leader, escalates and resolves',
  async (t) => {
    const [directory, port] = [scratchDirectory(t), await freePort()]
    const file = join(directory, 'alertmanager.yml')
    writeFileSync(file, 'route: { receiver: nobody }\nreceivers: [{ name: nobody }]\n')
    const start = async () => {
      const options = [`--config.file=${file}`, `--storage.path=${directory}`, `--web.listen-address=127.0.0.1:${port}`]
      const program = startProgram(t, 'prometheus-alertmanager', [...options, '--cluster.listen-address='])
      await program.until('Alertmanager listens', () => accepts(port))
      return program
    }
    const url = `http://127.0.0.1:${port}/api/v2/alerts`
    const active = async () => (await (await fetch(url, { headers: { connection: 'close' } })).json()) as Alert[]
    const severities = async () => (await active()).map(({ labels }) => labels['severity'])
    const program = await start()

    const alarm = alarmOf({ sinceEpochMs: Date.now() - 20_000, detail: '"한" <b> {{ . }}' })
    const first = destinationOf({ url, format: 'alertmanager' })
    t.like(await deliverOnce(first, { present: [alarm] }), { ok: true })
    t.like((await active())[0], {
      labels: { alertname: 'pool-errors', service: 'haechi', cluster: 'c1', object: 'web', severity: 'warning' },
      annotations: { summary: 'Pool web has a high error rate: "한" <b> {{ . }}' },
      startsAt: new Date(alarm.sinceEpochMs).toISOString(),
    })

    // Alertmanager does not store alerts: only the repetition brings this one back.
    await program.stop()
    await start()
    t.is(await deliverOnce(first, { present: [alarm] }, 58_000), undefined)
    t.deepEqual(await severities(), [])
    await deliverOnce(first, { present: [alarm], wanted: () => false }, 60_000)
    t.deepEqual(await severities(), ['warning'], 'a silence in Haechi does not resolve it')

    const second = destinationOf({ url, format: 'alertmanager' }, first)
    await deliverOnce(second, { present: [alarm] }, 0, 'n2')
    t.deepEqual(
      (await active()).map(({ annotations }) => annotations['node']),
      ['n2'],
    )
    await deliverOnce(second, { present: [{ ...alarm, severity: 'critical' }] }, 2000, 'n2')
    t.deepEqual(await severities(), ['critical'])
    t.like(await deliverOnce(second, {}, 4000, 'n2'), { ok: true })
    t.deepEqual(await severities(), [])

    await deliverOnce(second, { present: [alarm] }, 6000, 'n2')
    t.deepEqual(await severities(), ['warning'])
    await deliverOnce(second, { recent: [{ ...alarm, clearedEpochMs: Date.now() - 5000 }] }, 8000, 'n2')
    t.deepEqual(await severities(), [], 'an end in the past resolves it too')
  },
)
