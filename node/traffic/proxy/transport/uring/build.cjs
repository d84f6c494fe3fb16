// Builds the io_uring addon with the machine's compiler and the headers of the pinned Node. Without a compiler the data
// plane uses node:net.
'use strict'

var compile = require('../../../../base/native/compile.cjs')
var constants = require('./constants.json')

var names = ['buffers.c', 'build.cjs', 'bulk.c', 'constants.json', 'context.cc', 'ring.c', 'ring.h', 'room.c', 'tls.c']
exports.sources = compile.sourcesIn(__dirname, names)

/** Digest of the sources. `ring.ts` loads only an addon that reports the same one. */
exports.digest = function () {
  return compile.digest(exports.sources)
}

/** Compiler flags that define each value as a macro: `sendLast` with the prefix `OP_` becomes `OP_SEND_LAST`. */
function macros(prefix, values) {
  return Object.keys(values).map(function (name) {
    return '-D' + prefix + name.replace(/[A-Z]/g, '_$&').toUpperCase() + '=' + values[name]
  })
}

/**
 * @param {string} include folder with `node_api.h`
 * @param {string} output where the addon goes
 * @param {readonly string[]} [more] flags for the compilers, such as sanitizers
 * @returns {string} why it could not be built; empty on success
 */
exports.build = function (include, output, more) {
  // The same bytes from every folder.
  var all = ['-ffile-prefix-map=' + __dirname + '=.', '-I', include].concat(more || [])
  var c = macros('OP_', constants.opcodes).concat(macros('', constants.sizes))
  return compile.addon(exports.sources, output, { all: all, c: c, linker: more || [] })
}
