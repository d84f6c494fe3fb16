/** Alarms by mail against a real Exim, which limits the recipients of a transaction and defers one of them. */
import { existsSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { finding } from '../../node/observe/findings/finding.ts'
import { AlarmCluster } from '../../node/operations/alarms/testing/cluster.ts'
import { freePort } from '../../testing/ports.ts'
import { accepts, scratchDirectory, startProgram, testWith } from './programs.ts'

testWith('exim4')(
  'each address gets an alarm once, through a recipient limit, a deferral and a failover',
  async (t) => {
    const [directory, port] = [scratchDirectory(t), await freePort()]
    const [file, greylist] = [join(directory, 'exim.conf'), join(directory, 'greylist')]
    const settings = `
    exim_user = root
    exim_group = root
    keep_environment =
    spool_directory = ${directory}/spool
    log_file_path = ${directory}/%s.log
    pid_file_path = ${directory}/pid
    primary_hostname = mail.test
    local_interfaces = 127.0.0.1.${port}
    tls_advertise_hosts =
    queue_only
    recipients_max = 2
    acl_smtp_rcpt = recipient
    begin acl
    recipient:
      defer local_parts = on-call
            condition = \${if exists{${greylist}}}
      accept`
    writeFileSync(file, `${settings.replaceAll(/^ {4}/gm, '')}\n`, { mode: 0o644 })
    writeFileSync(greylist, '')
    const exim = startProgram(t, 'exim4', ['-C', file, '-bdf'])
    await exim.until('Exim listens', () => accepts(port))
    /** The envelopes in Exim's queue. */
    const queued = (): string[] =>
      globSync(`${directory}/spool/input/*-H`)
        .flatMap((header) => readFileSync(header, 'utf8').match(/^[\w-]+(?=@example\.com$)/gm) ?? [])
        .sort()

    const cluster = new AlarmCluster()
    t.teardown(() => cluster.remove())
    const to = ['on-call', 'a', 'b', 'c'].map((name) => `${name}@example.com`)
    const server = { host: '127.0.0.1', port, security: 'none', from: 'haechi@example.net' } as const
    cluster.configure({ mail: [{ name: 'ops', ...server, to, minimumSeverity: 'warning' }] })
    cluster.findings = [finding('critical', 'pool-empty', 'shop')]
    await cluster.pass(30)
    t.true(existsSync(`${directory}/spool/input`), cluster.sender.view().destinations[0]!.last?.text)
    t.deepEqual(queued(), ['a', 'b', 'c'])
    t.regex(String(cluster.sender.troubles[0]?.detail), /^on-call@example\.com is refused: 451 /)

    cluster.kill('n1')
    cluster.leader = 'n2'
    rmSync(greylist)
    await cluster.pass(120)
    t.deepEqual(queued(), ['a', 'b', 'c', 'on-call'])
  },
)
