/**
 * The appliance's units and kernel settings, adapted for the tar, deb and rpm on a general-purpose machine. They are
 * derived from the appliance's text, so that the two cannot drift apart unnoticed. Pure.
 */

/** The node's data directory, which is also the default of the `haechi` command. */
export const dataDirectory = '/var/lib/haechi'
/** The optional settings file from which a node sets itself up. */
export const settingsPath = '/etc/haechi/haechi.yaml'

/** Units that only an appliance has. */
const applianceUnits =
  /\b(?:haechi-(?:first-boot|firewall|agent|console|health|menu@?\w*|watchdog)\.(?:service|socket))\b ?/g

/** Adapts an appliance unit for the packages. */
export function normalUnit(text: string): string {
  return text
    .replaceAll('/data/haechi', dataDirectory)
    .replaceAll('/usr/lib/haechi/docs/operations/hardening.md', '/usr/lib/haechi/docs/install/packages.md')
    .replaceAll(applianceUnits, '')
    .split('\n')
    .filter((line) => !/^(?:After|Before|Wants|Requires|Conflicts)=\s*$|^OnSuccess=/.test(line))
    .join('\n')
}

/** A file's sections with headings such as `# --- Connections ---`, in order. Throws if one is missing. */
export function sections(text: string, names: readonly string[]): string {
  const parts = text.split(/^(?=# --- )/m)
  return names
    .map((name) => {
      const part = parts.find((one) => one.startsWith(`# --- ${name} ---`))
      if (part === undefined) throw new Error(`there is no section "${name}"`)
      return part.trimEnd()
    })
    .join('\n\n')
    .concat('\n')
}

/** The sysctl sections that a load balancer needs. Hardening is left to the machine's administrator. */
export const kernelSections = ['Virtual addresses', 'Connections'] as const

const joinProgram =
  '/usr/lib/haechi/bin/node --disable-sigusr1 --disable-warning=ExperimentalWarning /usr/lib/haechi/appliance-image/deb/join.ts'

/** Continues a join that `haechi-join` could not finish, as when the first node comes up minutes later. */
export const retryService = 'haechi-join-retry.service'

/** Replaces the appliance's `OnSuccess=`, which needs systemd 249. */
const startNode = 'ExecStartPost=+/bin/systemctl start haechi.service'

/**
 * Root reads the operator's file, so that the bootstrap or join can run unprivileged. The start ends when
 * `haechi status` can follow it.
 */
export const joinDropIn = `[Unit]
ConditionPathExists=|${settingsPath}
ConditionPathExists=|${dataDirectory}/join.json
OnFailure=${retryService}

[Service]
Restart=no
ExecStartPre=+${joinProgram} order
ExecStart=
ExecStart=${joinProgram} limited
${startNode}
ExecStartPost=${joinProgram} await-api
`

/**
 * `retryService`, from the text of `haechi-join.service`. It is a unit of its own, because systemd ignores the start of
 * a unit that is running: `systemctl start haechi-join` would not read a corrected file.
 */
export function retryUnit(joinUnit: string): string {
  const common = joinUnit.split('[Install]')[0]!.replaceAll(/^(?:Description|ExecStart)=.*\n/gm, '')
  return `${common}[Unit]
Description=Keeps trying to bootstrap or join the cluster
ConditionPathExists=${dataDirectory}/join.json
Conflicts=haechi-join.service
After=haechi-join.service

[Service]
SuccessExitStatus=SIGTERM
ExecStart=${joinProgram}
ExecStartPost=-+/bin/systemctl reset-failed haechi-join.service
${startNode}
`
}

export const exampleSettings = `# Copy to ${settingsPath}, then: systemctl start haechi-join
# Only "hostname" and "cluster" apply here. Configure network, DNS and time in the operating system.
appliance: 1
hostname: node1                 # name of the node in the cluster
cluster:
  ownAddress: 10.0.0.11         # for the other nodes
  create:
    # Other nodes can join with this secret for one day. Generate it with: openssl rand -hex 32
    secret: ""
# On the second node and on the witness instead of "create":
#  join: { address: 10.0.0.11, secret: "", role: node }      # role: witness
`
