/** Radicale, with curl as the CalDAV and CardDAV client. Each day has its own user, whose name starts every path. */
import assert from 'node:assert/strict'
import { freePort } from '../../../../testing/ports.ts'
import { accepts, scratchDirectory, startProgram, type Owner } from '../../programs.ts'
import { password, type Application } from '../application.ts'
import { writeInto } from '../commands.ts'
import type { Workday } from '../workday.ts'

const namespaces: string =
  'xmlns="DAV:" xmlns:C="urn:ietf:params:xml:ns:caldav" xmlns:R="urn:ietf:params:xml:ns:carddav"'

async function start(owner: Owner): Promise<number> {
  const directory = scratchDirectory(owner)
  const port = await freePort()
  // It accepts every password, and gives users only their own collections.
  const rights = writeInto(
    directory,
    'rights',
    '[root]\nuser: .+\ncollection:\npermissions: R\n[own]\nuser: .+\ncollection: {user}(/.*)?\npermissions: RWrw\n',
  )
  const settings = `[server]\nhosts = 127.0.0.1:${port}\n[auth]\ntype = none\n[rights]\ntype = from_file
file = ${rights}
[storage]\nfilesystem_folder = ${directory}/collections\n`
  const args = ['--config', writeInto(directory, 'config', settings)]
  await startProgram(owner, 'radicale', args).until('Radicale listens', () => accepts(port))
  return port
}

/** Throws unless the request succeeds. */
function request(day: Workday, method: string, path: string, ...options: string[]): Promise<string> {
  const account = ['--cacert', day.authorityFile, '--user', `${day.project}:${password}`]
  return day.run('curl', '-fsS', ...account, '-X', method, ...options, `https://${day.host}${path}`)
}

const body = (type: string, text: string): string[] => [
  '-H',
  `Content-Type: ${type}; charset=utf-8`,
  '--data-raw',
  text,
]

const xml = (element: string, content: string): string[] => [
  '-H',
  'Depth: 1',
  ...body('application/xml', `<?xml version="1.0"?><${element} ${namespaces}>${content}</${element}>`),
]

const escaped = (text: string): string => text.replaceAll(/[\\;,]/g, '\\$&').replaceAll('\n', '\\n')

const item = (type: string, kind: string, lines: readonly string[]): string[] =>
  body(type, [`BEGIN:${kind}`, ...lines, `END:${kind}`, ''].join('\r\n'))

export const radicale: Application = {
  name: 'radicale',
  needs: ['radicale', 'curl'],
  start,
  guardedFields: [
    ['form', '/.web/', 'user'],
    ['query', '/.web/', 'user'],
    ['form', '/anna/work/event.ics', 'text'],
  ],
  jobs: {
    async 'find the account'(day) {
      const principal = await request(
        day,
        'PROPFIND',
        '/',
        ...xml('propfind', '<prop><current-user-principal/></prop>'),
      )
      assert(principal.includes(`/${day.project}/`), principal)
      await request(day, 'OPTIONS', `/${day.project}/`)
      await request(day, 'PROPFIND', `/${day.project}/`, ...xml('propfind', '<prop><C:calendar-home-set/></prop>'))
    },
    async 'create a calendar, and save, find and delete an event'(day) {
      const { content } = day
      const [calendar, id] = [`/${day.project}/${content.name()}/`, content.name()]
      const title = `<set><prop><displayname>${content.name()}</displayname></prop></set>`
      await request(day, 'MKCALENDAR', calendar, ...xml('C:mkcalendar', title))
      await request(day, 'PROPPATCH', calendar, ...xml('propertyupdate', title))
      const texts = [`SUMMARY:${day.secret} ${escaped(content.sentence())}`, `DESCRIPTION:${escaped(content.code())}`]
      const event = ['BEGIN:VEVENT', `UID:${id}`, 'DTSTART:20300107T090000Z', ...texts, 'END:VEVENT']
      await request(
        day,
        'PUT',
        `${calendar}${id}.ics`,
        ...item('text/calendar', 'VCALENDAR', ['VERSION:2.0', ...event]),
      )
      const query = '<prop><C:calendar-data/></prop><C:filter><C:comp-filter name="VCALENDAR"/></C:filter>'
      assert((await request(day, 'REPORT', calendar, ...xml('C:calendar-query', query))).includes(day.secret))
      assert((await request(day, 'GET', `${calendar}${id}.ics`)).includes(day.secret))
      await day.assertHidden(`${calendar}${id}.ics`)
      await request(day, 'DELETE', `${calendar}${id}.ics`)
    },
    async 'create an address book, and save a contact'(day) {
      const [book, id] = [`/${day.project}/${day.content.name()}/`, day.content.name()]
      const type = '<set><prop><resourcetype><collection/><R:addressbook/></resourcetype></prop></set>'
      await request(day, 'MKCOL', book, ...xml('mkcol', type))
      const contact = ['VERSION:3.0', `UID:${id}`, `FN:${id}`, `N:${id};;;;`, `NOTE:${escaped(day.content.sentence())}`]
      await request(day, 'PUT', `${book}${id}.vcf`, ...item('text/vcard', 'VCARD', contact))
      assert((await request(day, 'GET', `${book}${id}.vcf`)).includes(`FN:${id}`))
    },
  },
}
