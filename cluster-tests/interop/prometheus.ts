/** A real Prometheus on loopback with the shipped alert rules. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '../../testing/ports.ts'
import { accepts, type Owner, type Program, scratchDirectory, startProgram } from './programs.ts'

export const rulesFile = join(import.meta.dirname, '../../docs/monitoring/prometheus-rules.yaml')

type Labels = Readonly<Record<string, string>>

interface Prometheus extends Program {
  /** The labels of the firing alerts, with `alertname`. Those of alarms have `condition` and `object`. */
  firing(): Promise<Labels[]>
  /** The labels of the series that an expression returns now. */
  query(expression: string): Promise<Labels[]>
}

/**
 * Scrapes every 2 s, beginning about 5 s after the start. Every `for` of the rules is cut to 2 s.
 * @param targets `host:port` of each node's API, over plain HTTP
 * @param token an API token that may read the metrics
 */
export async function startPrometheus(t: Owner, targets: readonly string[], token: string): Promise<Prometheus> {
  const directory = scratchDirectory(t)
  const port = await freePort()
  const configuration = {
    global: { scrape_interval: '2s', evaluation_interval: '1s' },
    rule_files: ['rules.yaml'],
    scrape_configs: [{ job_name: 'haechi', authorization: { credentials: token }, static_configs: [{ targets }] }],
  }
  writeFileSync(join(directory, 'prometheus.yml'), JSON.stringify(configuration))
  writeFileSync(join(directory, 'rules.yaml'), readFileSync(rulesFile, 'utf8').replaceAll(/for: \d+[sm]/g, 'for: 2s'))
  const args = ['--config.file=prometheus.yml', '--storage.tsdb.path=data', `--web.listen-address=127.0.0.1:${port}`]
  const program = startProgram(t, 'prometheus', args, { cwd: directory })
  const query = async (expression: string): Promise<Labels[]> => {
    const response = await fetch(`http://127.0.0.1:${port}/api/v1/query?query=${encodeURIComponent(expression)}`)
    if (!response.ok) throw new Error(`${expression}: ${await response.text()}`)
    const { data } = (await response.json()) as { data: { result: { metric: Labels }[] } }
    return data.result.map(({ metric }) => metric)
  }
  await program.until('Prometheus listens', () => accepts(port))
  // Until the first scrape, all nodes count as silent.
  const started = 'haechi:up unless on () ALERTS{alertname="HaechiAllNodesSilent",job=""}'
  await program.until('the first scrape', async () => (await query(started).catch(() => [])).length > 0)
  return { ...program, query, firing: () => query('max without (alertstate) (ALERTS{alertstate="firing"})') }
}
