/** The RDP template: FreeRDP shows a white desktop that xrdp serves from a VNC server. Needs root. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import { freePorts } from '../../../testing/ports.ts'
import { selfSigned } from '../checks.ts'
import { accepts, type Program, scratchDirectory, startProgram, testWith } from '../programs.ts'
import { assertFailover, front, serve } from './service.ts'

const [width, height] = [320, 240]
const size = `${width}x${height}`

/** Starts an X server on a free display. */
async function startDisplay(
  t: ExecutionContext,
  command: string,
  options: string,
): Promise<Program & { display: string }> {
  const server = startProgram(t, command, `-displayfd 1 -nolisten unix -noreset -extension GLX ${options}`.split(' '))
  const number = (): string | undefined => /^\d+$/m.exec(server.output())?.[0]
  await server.until('the display is ready', () => number() !== undefined)
  return { ...server, display: `:${number()}` }
}

async function startXrdp(t: ExecutionContext) {
  const port = await freePorts(2)
  const desktop = await startDisplay(
    t,
    'Xtigervnc',
    `-wr -geometry ${size} -interface ${front} -rfbport ${port + 1} -SecurityTypes None`,
  )
  const { certificate, key } = selfSigned(t)
  const directory = scratchDirectory(t)
  const settings = `[Globals] ini_version=1 fork=false port=tcp://${front}:${port} security_layer=tls certificate=${certificate}
    key_file=${key} autorun=desktop max_bpp=24 bitmap_compression=true allow_channels=true
    [Logging] LogFile=${directory}/log EnableSyslog=false
    [desktop] name=desktop lib=libvnc.so ip=${front} port=${port + 1} username=ask password=ask`
  writeFileSync(join(directory, 'xrdp.ini'), `${settings.replaceAll(/\s+/g, '\n')}\n`)
  const server = startProgram(t, 'xrdp', ['--nodaemon', '--config', join(directory, 'xrdp.ini')])
  const stop = (): Promise<void> => server.stop('SIGKILL')
  t.teardown(stop)
  await server.until('xrdp listens', () => accepts(port))
  return { port, stop, sessions: () => desktop.output().split('accepted:').length - 1 }
}

testWith(
  'xrdp',
  'xfreerdp',
  'Xvfb',
  'Xtigervnc',
  'openssl',
)('rdp: a user returns to the same desktop, and gets another after its server fails', async (t) => {
  const servers = [await startXrdp(t), await startXrdp(t)]
  const home = scratchDirectory(t)
  const screen = await startDisplay(t, 'Xvfb', `-br -screen 0 ${size}x24 -fbdir ${home}`)
  const showsDesktop = (): boolean => {
    const pixels = readFileSync(join(home, 'Xvfb_screen0')).subarray(-4 * width * height)
    let white = 0
    for (let at = 0; at < pixels.length; at += 4) if (pixels.readUIntLE(at, 3) === 0xffffff) white++
    return white > 0.95 * width * height
  }
  const service = await serve(t, 'rdp', servers)
  /** @returns the index of the server whose desktop appeared */
  const connect = async (...options: string[]): Promise<number> => {
    await screen.until('the screen is empty', () => !showsDesktop())
    const before = servers.map(({ sessions }) => sessions())
    const used = (): number => servers.findIndex(({ sessions }, at) => sessions() > before[at]!)
    const args = [
      `/v:${front}:${service.port}`,
      '/u:ann',
      '/p:secret',
      '/cert:ignore',
      `/size:${size}`,
      '/bpp:24',
      ...options,
    ]
    const viewer = startProgram(t, 'xfreerdp', args, { env: { HOME: home, DISPLAY: screen.display } })
    await viewer.until('the desktop appears', () => used() >= 0 && showsDesktop())
    await viewer.stop('SIGKILL')
    return used()
  }
  await service.untilUp(0, 1)
  for (const [index, { port }] of servers.entries()) {
    // A routing token has the address and port as little-endian numbers.
    const token = `${Buffer.from(front.split('.').map(Number)).readUInt32LE()}.${((port & 0xff) << 8) | (port >> 8)}.0000`
    t.is(await connect(`/load-balance-info:Cookie: msts=${token}`), index)
  }
  const own = await connect()
  for (let count = 0; count < 2; count++) t.is(await connect(), own)
  await assertFailover(t, service, servers, () => connect())
})
