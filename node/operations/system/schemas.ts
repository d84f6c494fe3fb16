/** The requests and responses of machine administration. The agent and the witness import only the types. */
import { type Static, Type } from 'typebox'
import { CodedMessage } from '../../observe/schema-kit.ts'
import { captureProtocols, ranges, recordTypes } from './arguments.ts'
import { clockStates } from './clock.ts'

const closed = { additionalProperties: false } as const
const Text = (description: string, maxLength = 253) => Type.String({ minLength: 1, maxLength, description })
const List = (description: string) => Type.Array(Text(description), { maxItems: 8 })
const Bounded = (field: keyof typeof ranges, description: string) =>
  Type.Optional(Type.Integer({ ...ranges[field], description }))

const Settings = Type.Object({
  hostname: Text(
    'The host name. The name in the cluster does not change with it. A later seed must use the new host name.',
    63,
  ),
  dns: List('Address of a DNS server.'),
  search: List('DNS search domain.'),
  timeServers: List('Address or host name of an NTP server. None: those from DHCP, or else the Debian pool.'),
  routes: Type.Array(
    Type.Object({ to: Text('Network.'), via: Text('Router.'), interface: Text('One of `interfaces`.') }, closed),
    {
      maxItems: 1024,
      description: 'Static routes. Default gateways and on-link routes belong to the interface, and are kept.',
    },
  ),
  sshKeys: Type.Array(Text("A line of root's authorized_keys. The audit log has its fingerprint.", 16_384), {
    maxItems: 64,
  }),
})
export type SystemSettings = Static<typeof Settings>
export const SettingsChange = Type.Partial(Settings, { ...closed, minProperties: 1 })

const Appliance = Type.Object({
  settings: Settings,
  interfaces: Type.Array(Type.String(), { description: 'The interfaces that can have routes.' }),
  sshEnabled: Type.Boolean(),
  problems: Type.Array(Type.String(), { description: 'Parts of the last change that could not be applied.' }),
  trialRemainingMs: Type.Union([Type.Number(), Type.Null()], {
    description: 'Time until unconfirmed settings are reverted.',
  }),
})
export type ApplianceView = Static<typeof Appliance>

export const Clock = Type.Enum(clockStates, { description: '`unknown`: systemd-timesyncd is not running.' })
export const SystemView = Type.Object({
  uptimeSeconds: Type.Number(),
  nowEpochMs: Type.Number(),
  clock: Clock,
  appliance: Type.Union([Appliance, Type.Null()], { description: 'Null on other installations.' }),
})
export type SystemView = Static<typeof SystemView>

const Texts = Type.Array(Type.String())
const Notes = (description: string) =>
  Type.Array(Type.Object({ text: Type.String(), textCoded: CodedMessage }), { description })

export const SavedView = Type.Object({
  id: Type.String(),
  machine: Type.String(),
  atEpochMs: Type.Number({ description: 'When the cluster first saw these settings.' }),
  addresses: Texts,
  inUse: Type.Boolean({ description: 'The machine is still in the cluster.' }),
})
export type SavedView = Static<typeof SavedView>

export const SettingsRestore = Type.Object(
  {
    from: Type.Optional(
      Text('The id of saved settings, or a machine name for its newest ones. Default: the name of this machine.'),
    ),
    cards: Type.Optional(
      Type.Array(
        Type.Object(
          {
            from: Text('A saved interface.', 17),
            to: Text('An interface of this machine, or `none` to drop it with its VLANs.', 17),
          },
          closed,
        ),
        {
          maxItems: 64,
          description: 'Default for each interface: the one with the same MAC address, or else with the same name.',
        },
      ),
    ),
  },
  closed,
)
export type SettingsRestore = Static<typeof SettingsRestore>

export const SettingsRestoreView = Type.Object({
  from: Type.String(),
  cards: Type.Array(Type.Object({ from: Type.String(), mac: Type.String(), to: Type.String() })),
  presentCards: Type.Array(Type.Object({ name: Type.String(), mac: Type.String() })),
  changes: Type.Array(Type.Object({ field: Type.String(), before: Texts, after: Texts })),
  notes: Notes('Where the result differs from the saved settings.'),
  obstacles: Notes('Why the settings cannot be applied. Without `dryRun`, these are an error.'),
  /** The machine after the change. Absent in a dry run. */
  system: Type.Optional(SystemView),
})
export type SettingsRestoreView = Static<typeof SettingsRestoreView>

const host = Text('IP address or host name.')
const port = Type.Integer({ minimum: 1, maximum: 65_535 })
const source = Type.Optional(Text('Source address, which selects the network.'))

export const diagnosticBodies = {
  ping: Type.Object(
    {
      host,
      source,
      count: Bounded('count', 'Echo requests.'),
      size: Bounded('size', 'Payload bytes. Packets are not fragmented, so this tests the MTU.'),
    },
    closed,
  ),
  traceroute: Type.Object({ host, source }, closed),
  dns: Type.Object(
    {
      host,
      type: Type.Optional(Type.Enum(recordTypes)),
      server: Type.Optional(Text('Address of a DNS server. Search domains apply only without it and `type`.')),
    },
    closed,
  ),
  tcp: Type.Object({ host, port, source }, closed),
  tls: Type.Object({ host, port, source, serverName: Type.Optional(Text('SNI. Default: `host`.')) }, closed),
  neighbours: Type.Object({}, closed),
  routes: Type.Object({}, closed),
}
export type Tool = keyof typeof diagnosticBodies
export type Diagnostic<T extends Tool = Tool> = {
  [Name in T]: { readonly tool: Name } & Static<(typeof diagnosticBodies)[Name]>
}[T]

export const DiagnosticResult = Type.Object({ ok: Type.Boolean(), output: Type.String() })
export type DiagnosticResult = Static<typeof DiagnosticResult>

export const CaptureRequest = Type.Object(
  {
    interface: Type.Optional(Text('Default: all.', 15)),
    address: Type.Optional(Text('Source or destination address.')),
    port: Type.Optional(port),
    protocol: Type.Optional(Type.Enum(captureProtocols)),
    seconds: Bounded('seconds', 'Longest duration.'),
    packets: Bounded('packets', 'Most matching packets.'),
    snapLength: Bounded('snapLength', 'Bytes kept of each packet.'),
  },
  closed,
)
export type CaptureRequest = Static<typeof CaptureRequest>

export interface CaptureSummary {
  readonly packets: number
  /** Packets that the kernel had no buffer for. */
  readonly dropped: number
  /** The size limit ended the capture. */
  readonly truncated: boolean
}
