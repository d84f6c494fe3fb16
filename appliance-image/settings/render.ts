/** The settings as the files that systemd and sshd read. Pure: cards come in, files go out. */
import type { NumberedCard } from './cards.ts'
import { isDefaultRoute, normalMac } from './rules.ts'
import type { CardSettings, Settings } from './schema.ts'

export interface RenderedFile {
  readonly path: string
  readonly text: string
  readonly mode: number
}

/** Where files of networks lie; all whose names start so are ours. */
export const networkDirectory = '/run/systemd/network'
export const networkPrefix = '10-haechi-'

/** Read by `haechi.service` when it starts. */
export const nodeEnvironmentFile = '/run/haechi/node.env'

export interface Rendered {
  readonly files: readonly RenderedFile[]
  /** Cards that the settings name and this machine does not have, in words. */
  readonly missing: readonly string[]
}

const heading = '# Made from the settings of this machine at each start: change those, not this.\n'

/** Everything but the host name, which is no file. `cards`: those of this machine. */
export function renderSettings(settings: Settings, cards: readonly NumberedCard[]): Rendered {
  const wanted: readonly CardSettings[] =
    settings.network.cards.length > 0 ? settings.network.cards : [{ card: 1, dhcp: true, addresses: [], routes: [] }]
  const files: RenderedFile[] = []
  const missing: string[] = []
  for (const [index, card] of wanted.entries()) {
    const found = cards.find((one) =>
      card.card === undefined ? one.mac === normalMac(card.mac ?? '') : one.number === card.card,
    )
    const path = `${networkDirectory}/${networkPrefix}${found?.name}.network`
    if (found === undefined)
      missing.push(card.card === undefined ? `the card with the MAC address ${card.mac}` : `card ${card.card}`)
    else if (files.some((file) => file.path === path))
      missing.push(`a second card beside ${found.name}, which is named twice: by its number and by its MAC address`)
    else files.push({ path, text: networkFile(card, found, index === 0), mode: 0o644 })
  }
  const { dns, search } = settings.network
  files.push(
    {
      path: '/run/systemd/resolved.conf.d/haechi.conf',
      text: `${heading}[Resolve]\n${lines('DNS', dns)}${search.length === 0 ? '' : `Domains=${search.join(' ')}\n`}`,
      mode: 0o644,
    },
    {
      path: '/run/systemd/timesyncd.conf.d/haechi.conf',
      text: `${heading}[Time]\n${settings.time.servers.length === 0 ? '' : `NTP=${settings.time.servers.join(' ')}\n`}`,
      mode: 0o644,
    },
    { path: nodeEnvironmentFile, text: `${heading}HAECHI_TRANSPORT=${settings.transport ?? ''}\n`, mode: 0o644 },
    {
      path: '/data/appliance/ssh/authorized_keys',
      text: settings.ssh.keys.map((key) => `${key}\n`).join(''),
      mode: 0o600,
    },
  )
  return { files, missing }
}

/** `isFirst`: the start of the machine waits for this card, and for no other. */
function networkFile(card: CardSettings, { name, number }: NumberedCard, isFirst: boolean): string {
  const { dhcp = card.addresses.length === 0 } = card
  const { onLinkRoutes = [] } = card
  const hasRouter6 =
    card.gateway6 !== undefined || onLinkRoutes.some(({ to }) => to.includes(':') && isDefaultRoute(to))
  const { slaac = !hasRouter6 && (dhcp || card.addresses.some((address) => address.includes(':'))) } = card
  return [
    `${heading}[Match]\nName=${name}\n`,
    `[Link]\n${card.mtu === undefined ? '' : `MTUBytes=${card.mtu}\n`}RequiredForOnline=${isFirst ? 'yes' : 'no'}\n`,
    `[Network]\nDHCP=${dhcp ? 'yes' : 'no'}\n`,
    // Without a DHCP server all members would lose their addresses, and with them the majority; a restart would give them to other machines.
    dhcp ? 'KeepConfiguration=dhcp\n' : '',
    lines('Address', card.addresses),
    lines(
      'Gateway',
      [card.gateway, card.gateway6].filter((router) => router !== undefined),
    ),
    // Where it needs none that announces itself, nobody else can pose as its router.
    `IPv6AcceptRA=${slaac ? 'yes' : 'no'}\n`,
    ...card.routes.map(({ to, via }) => `\n[Route]\nDestination=${to}\nGateway=${via}\n`),
    ...onLinkRoutes.map(
      ({ to, via }) =>
        `\n[Route]\nDestination=${to}\n${
          via !== undefined ? `Gateway=${via}\nGatewayOnLink=yes\n` : to.includes(':') ? '' : 'Scope=link\n'
        }`,
    ),
    // Reservations are made by MAC address; the name comes from the settings; of several default routes the first card's counts.
    dhcp ? `\n[DHCPv4]\nClientIdentifier=mac\nUseHostname=no\nUseDomains=yes\nRouteMetric=${1000 + number}\n` : '',
  ].join('')
}

function lines(key: string, values: readonly string[]): string {
  return values.map((value) => `${key}=${value}\n`).join('')
}
