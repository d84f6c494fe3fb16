/** The servers of one lab: `server-program.ts`, gunicorn and Apache. All log the forms that they process. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { serviceEnvironment } from '../../lab/cluster.ts'
import type { Lab } from '../../lab/lab.ts'
import { signal } from '../../lab/processes.ts'
import { scratchDirectory, type Owner } from '../../lab/program.ts'
import { waitFor } from '../../lab/wait.ts'
import type { ServerCommand, ServerMode, SessionRecord } from './records.ts'
import { Remote } from './remote.ts'
import { limitedSites, newServers, serverHosts, type Site } from './sites.ts'

const wsgiApplication = (host: string, formLog: string): string => `import time
def application(environ, start_response):
    environ['wsgi.input'].read()
    if environ['REQUEST_METHOD'] == 'POST':
        with open('${formLog}', 'a') as log:
            log.write(environ['RAW_URI'] + '\\n')
    time.sleep(0.05)
    start_response('200 OK', [('X-Server', '${host}'), ('Content-Length', '5')])
    return [b'page\\n']
`

const apacheConfiguration = (host: string, port: number, directory: string, formLog: string): string => `
${['mpm_event', 'authz_core', 'alias', 'headers'].map((name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`).join('\n')}
ServerName ${host}
Listen ${port}
User nobody
Group nogroup
PidFile ${directory}/pid
DefaultRuntimeDir ${directory}
ErrorLog ${directory}/errors
CustomLog ${formLog} "%U%q" "expr=%{REQUEST_METHOD} == 'POST'"
AliasMatch ^/ ${directory}/page
Header always set X-Server ${host}
`

export class Servers {
  readonly #lab: Lab
  readonly #directory: string
  readonly #formLog: string
  readonly #programs = new Map<string, Remote<ServerCommand, SessionRecord[]>>()

  constructor(owner: Owner, lab: Lab) {
    this.#lab = lab
    this.#directory = scratchDirectory(owner)
    this.#formLog = join(this.#directory, 'forms')
    writeFileSync(this.#formLog, '')
  }

  /** Starts both servers of each site, and waits until they listen. */
  async start(sites: readonly Site[]): Promise<void> {
    for (const site of sites) {
      const isReal = site.software === 'gunicorn' || site.software === 'apache'
      await Promise.all(
        serverHosts.map((host) => (isReal ? this.#startReal(site, host) : this.set(site, 'healthy', [host]))),
      )
    }
  }

  /** Starts the servers to which the operator moves a site. */
  async startNew(): Promise<void> {
    for (const port of newServers.ports)
      await this.#program(newServers.host).send({ port, type: 'web', mode: 'healthy' })
  }

  async set(site: Site, mode: ServerMode, hosts: readonly string[] = serverHosts): Promise<void> {
    const usualType = site.software === 'database' ? 'database' : 'web'
    const command: ServerCommand = {
      port: site.serverPort,
      type: site.limit === undefined ? usualType : 'limited',
      mode,
    }
    await Promise.all(hosts.map((host) => this.#program(host).send(command)))
  }

  /** A graceful reload of gunicorn or Apache. */
  reload(site: Site, host: string): void {
    const record = this.#lab.processes.get(`${site.name}-${host}`)
    if (record === undefined) throw new Error(`${site.software} does not run on ${host}`)
    signal(record.pid, site.software === 'gunicorn' ? 'SIGHUP' : 'SIGUSR1')
  }

  /** The URLs of the forms that were processed more than once. */
  repeatedForms(): Set<string> {
    const urls = readFileSync(this.#formLog, 'utf8').split('\n').toSorted()
    return new Set(urls.filter((url, i) => url === urls[i - 1]))
  }

  /** All connections that the databases with a limit have accepted so far. */
  async sessions(): Promise<SessionRecord[]> {
    const program = this.#program(serverHosts[0]!)
    return (
      await Promise.all(limitedSites.map(({ serverPort }) => program.send({ port: serverPort, type: 'limited' })))
    ).flat()
  }

  #program(host: string): Remote<ServerCommand, SessionRecord[]> {
    if (!this.#programs.has(host)) {
      const program = new URL('server-program.ts', import.meta.url)
      this.#programs.set(host, new Remote(this.#lab.host(host), program, host, this.#formLog))
    }
    return this.#programs.get(host)!
  }

  async #startReal({ name, software, serverPort }: Site, hostName: string): Promise<void> {
    const [host, daemon] = [this.#lab.host(hostName), `${name}-${hostName}`]
    const directory = join(this.#directory, daemon)
    mkdirSync(directory)
    const write = (file: string, text: string): void => writeFileSync(join(directory, file), text)
    let argv: string[]
    if (software === 'gunicorn') {
      write('shop.py', wsgiApplication(hostName, this.#formLog))
      // Only threaded workers keep connections alive.
      argv = ['gunicorn', '--chdir', directory, '--bind', `0.0.0.0:${serverPort}`, '--threads', '8', 'shop']
    } else {
      write('page', 'page\n')
      write('httpd.conf', apacheConfiguration(hostName, serverPort, directory, this.#formLog))
      argv = ['apache2', '-DFOREGROUND', '-f', join(directory, 'httpd.conf')]
    }
    host.spawn(argv, { daemon, env: serviceEnvironment() })
    await waitFor(
      `${software} on ${hostName}`,
      async () =>
        (await host.exec(['ss', '-Hltn', `sport = :${serverPort}`])).stdout !== '' ||
        readFileSync(this.#lab.logFile(daemon), 'utf8'),
      { timeoutMs: 30_000, everyMs: 200, allowsForLoad: true },
    )
  }
}
