// The steps that the `build.cjs` files of native code share. Like bootstrap.cjs, this file runs on the host's Node.
'use strict'

var childProcess = require('node:child_process')
var crypto = require('node:crypto')
var fs = require('node:fs')
var os = require('node:os')
var path = require('node:path')

/** A compiler that hangs must not block an installation or a start. */
var compileTimeoutMs = 120000

var branchProtection = { x64: ['-fcf-protection=full'], arm64: ['-mbranch-protection=standard'] }

/** Every addon is built with these flags. They need GCC 10 and glibc 2.28, where FORTIFY falls back to level 2. */
exports.hardening = {
  compiler: [
    '-fstack-protector-strong',
    '-fstack-clash-protection',
    // Some distributions predefine another level.
    '-U_FORTIFY_SOURCE',
    '-D_FORTIFY_SOURCE=3',
    '-fno-delete-null-pointer-checks',
    '-fno-strict-aliasing',
    '-Werror=format-security',
  ].concat(branchProtection[process.arch] || []),
  linker: ['-Wl,-z,relro,-z,now,-z,noexecstack'],
}

/** The inputs of a build, to tell whether its output is up to date: the named files of `folder`, and this file. */
exports.sourcesIn = function (folder, names) {
  return names.concat(__filename).map(function (name) {
    return path.resolve(folder, name)
  })
}

/** Digest of an addon's sources. It is compiled in as `SOURCES`, so that the loader can refuse a stale addon. */
exports.digest = function (sources) {
  var hash = crypto.createHash('sha256')
  sources.forEach(function (file) {
    hash.update(path.basename(file)).update('\0').update(fs.readFileSync(file)).update('\0')
  })
  return hash.digest('hex')
}

/** Runs a compiler in `folder`. Returns its first error; empty on success. */
exports.run = function (folder, command, args) {
  var options = { cwd: folder, encoding: 'utf8', timeout: compileTimeoutMs, killSignal: 'SIGKILL' }
  var result = childProcess.spawnSync(command, args, options)
  if (result.error) return command + (result.error.code === 'ETIMEDOUT' ? ' timed out' : ' is not installed')
  if (result.status === 0) return ''
  var firstError = /^.*(error|cannot find|multiple definition).*$/m.exec(result.stderr)
  return firstError ? firstError[0] : command + ' ended with ' + result.status
}

/**
 * Replaces `output` atomically, because several nodes of one clone may start, and build, at the same time.
 * @param {(partial: string) => string} write writes the file, and returns why it could not
 * @returns {string} why it could not be built; empty on success
 */
exports.replace = function (output, write) {
  var partial = path.resolve(output + '.' + process.pid)
  try {
    var failure = write(partial)
    if (failure === '') fs.renameSync(partial, output)
    else fs.rmSync(partial, { force: true })
    return failure
  } catch (error) {
    // No temporary directory, or a full disk.
    return error.message
  }
}

/**
 * Compiles the C files and the one C++ file among `sources`, and links them to `output`.
 * @param {{ all: string[], c: string[], linker: string[] }} flags for both compilers, for C only, and for linking
 * @returns {string} why it could not be built; empty on success
 */
exports.addon = function (sources, output, flags) {
  return exports.replace(output, function (partial) {
    var common = ['-c', '-O2', '-Wall', '-Wextra', '-Wno-deprecated-declarations', '-fPIC', '-fvisibility=hidden']
    var all = common.concat(exports.hardening.compiler, '-DSOURCES="' + exports.digest(sources) + '"', flags.all)
    var c = ['-std=gnu11', '-Werror=implicit-function-declaration', '-Werror=incompatible-pointer-types']
    var cxx = ['-std=c++20', '-fno-exceptions', '-fno-rtti', '-o', 'node.cc.o']
    var linking = ['-shared', '-static-libgcc', '-static-libstdc++', '-Wl,--build-id=none', '-o', partial].concat(
      exports.hardening.linker,
    )
    var folder = fs.mkdtempSync(path.join(os.tmpdir(), 'haechi-addon-'))
    try {
      return (
        // A clone without an addon tries again at every start, so a missing compiler has to be found at once.
        exports.run(folder, 'c++', ['--version']) ||
        exports.run(folder, 'cc', c.concat(flags.c, all, endingIn('.c', sources))) ||
        exports.run(folder, 'c++', cxx.concat(all, endingIn('.cc', sources))) ||
        exports.run(folder, 'c++', linking.concat(endingIn('.o', fs.readdirSync(folder).sort()), flags.linker))
      )
    } finally {
      fs.rmSync(folder, { recursive: true, force: true })
    }
  })
}

function endingIn(extension, files) {
  return files.filter(function (file) {
    return file.endsWith(extension)
  })
}
