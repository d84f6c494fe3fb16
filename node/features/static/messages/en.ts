/** Messages of static files. */
import { defineMessages } from '../../../../messages/message.ts'

export const staticFilesMessages = defineMessages('staticFiles', {
  absolutePath: 'a path that begins with / and has no variables',
  fileName: 'a file name without / or variables, such as index.html',
  candidate: 'a path such as $path, $path/, $path.html or /index.html, with no other variable',
  extension: 'a file extension in lower case without the dot, such as html',
  contentType: 'a MIME type, such as text/plain',
  oneRoot: 'expected exactly one of `archive` and `directory`',
  needsNormalization: 'cannot be used with `normalizePath: off`, because an encoded path could bypass a deny route',
  maintenanceNeeds: 'needs `fallback` (the page) and a route with one `pool`',
  missGoesToPool: 'has no effect, because requests that find no file go to the pool',
  notFilePath: 'expected the path of a file, without a query or empty, . or .. segments',
  extensionTwice: 'the extension "{{extension}}" is in this list already',
  forbidden: 'Only administrators can change which directories are served.',
  archive: 'a ZIP or tar archive of static files',
  notArchive: 'the file "{{name}}" is not an archive of static files',
  emptyArchive: 'The archive contains no files.',
  tooManyEntries: 'The archive has more than {{max}} files and directories.',
  badEntryPath: 'The archive entry {{path}} must have a relative path of at most {{max}} bytes, without .. segments.',
  badEntryType:
    'The archive entry {{path}} is not a regular file or a directory. Use tar --dereference to pack links as files.',
  entryConflict: 'The archive has both a file and a directory named {{path}}.',
  homePageLost:
    'The new archive has no {{path}}, so route {{route}} of listener {{listener}} loses its home page. Pack only the folder that holds the site.',
  notFound: 'No file under the root matches the path.',
  noIndex: 'The directory has no index file.',
  guarded: 'The path leads to a file that another route protects.',
  unreadable: 'The node has no permission to read the file.',
  unavailable: 'The file cannot be read: {{cause}}',
  method: 'Files are served only for GET and HEAD.',
  folderMissing: 'there is no directory {{directory}}',
  folderHidden: 'systemd hides {{mount}} from the service, and with it {{directory}}',
  folderFailing: '{{directory}} cannot be read ({{code}})',
  pathForbidden: 'user ID {{uid}} has no permission to read {{path}}',
})
