// Builds the watchdog addon with the machine's compiler and the headers of the pinned Node.
'use strict'

var compile = require('../../../base/native/compile.cjs')

exports.sources = compile.sourcesIn(__dirname, ['build.cjs', 'watchdog.cc'])

/**
 * @param {string} include folder with `node.h`
 * @param {string} output where the addon goes
 * @param {readonly string[]} [more] flags for the compiler
 * @returns {string} why it could not be built; empty on success
 */
exports.build = function (include, output, more) {
  var compiler = ['-std=c++20', '-O2', '-Wall', '-fPIC', '-fvisibility=hidden', '-fno-exceptions', '-fno-rtti']
  var linker = ['-shared', '-pthread', '-static-libgcc', '-static-libstdc++', '-Wl,--build-id=none']
  var hardening = compile.hardening.compiler.concat(compile.hardening.linker)
  var files = ['-ffile-prefix-map=' + include + '=.', '-isystem', include, 'watchdog.cc']
  return compile.replace(output, function (partial) {
    return compile.run(__dirname, 'c++', compiler.concat(linker, hardening, files, more || [], '-o', partial))
  })
}
