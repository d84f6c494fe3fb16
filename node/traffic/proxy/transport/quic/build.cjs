// Builds the HTTP/3 addon with the machine's compiler, the headers of the pinned Node, and the system's ngtcp2 and
// nghttp3. Like bootstrap.cjs, this file runs on the host's Node.
'use strict'

var fs = require('node:fs')
var path = require('node:path')
var compile = require('../../../../base/native/compile.cjs')

/** Shared with the io_uring addon. */
var contextSource = path.join(__dirname, '..', 'uring', 'context.cc')

/** The oldest versions that the addon is tested with. */
var libraries = [
  { name: 'ngtcp2', minimum: '1.11.0' },
  { name: 'nghttp3', minimum: '1.8.0' },
]

var names = fs.readdirSync(__dirname).filter(function (name) {
  return /\.[ch]$/.test(name)
})
/** Everything that goes into the addon. */
exports.sources = compile.sourcesIn(__dirname, names.sort().concat(__filename, contextSource))

/** Digest of the sources. It is compiled in as `SOURCES`, so that the loader can refuse a stale addon. */
exports.digest = function () {
  return compile.digest(exports.sources)
}

/**
 * The version of a library's headers; empty if they are not installed. It only reads a file, because every start of a
 * clone asks.
 * @param {string} name
 * @param {readonly string[]} [folders] where to look, in the compiler's order
 */
exports.headerVersion = function (name, folders) {
  var file = (folders || includeFolders())
    .map(function (folder) {
      return path.join(folder, name, 'version.h')
    })
    .find(fs.existsSync)
  var found = file && /_VERSION\s+"(\d+\.\d+\.\d+)/.exec(fs.readFileSync(file, 'utf8'))
  return found ? found[1] : ''
}

function includeFolders() {
  return (process.env.CPATH || '').split(':').filter(Boolean).concat('/usr/local/include', '/usr/include')
}

/**
 * Why the installed headers are not enough for a build; empty if they are.
 * @param {readonly string[]} [folders] where to look
 */
exports.missingHeaders = function (folders) {
  return libraries
    .map(function (library) {
      var version = exports.headerVersion(library.name, folders)
      if (version === '') return 'the headers of ' + library.name + ' are not installed'
      var isOld = version.localeCompare(library.minimum, 'en', { numeric: true }) < 0
      return isOld ? library.name + ' ' + version + ' is older than ' + library.minimum : ''
    })
    .filter(Boolean)
    .join('; ')
}

/**
 * @param {string} include folder with `node_api.h`
 * @param {string} output where the addon goes
 * @param {readonly string[]} [more] flags for the compilers, such as sanitizers
 * @returns {string} why it could not be built; empty on success
 */
exports.build = function (include, output, more) {
  // The same bytes from every folder.
  var paths = ['-ffile-prefix-map=' + path.dirname(__dirname) + '=.', '-I', include]
  var flags = { all: paths.concat(more || []), c: [], linker: ['-lngtcp2', '-lnghttp3'].concat(more || []) }
  return exports.missingHeaders() || compile.addon(exports.sources, output, flags)
}
