// Prepares a fresh clone, then runs a script on the Node that the lockfile pins. It uses old syntax, so that
// older versions of Node can still parse it and print an error.
'use strict'

var major = Number(process.versions.node.split('.')[0])
if (major < 26) {
  console.error('Haechi needs Node.js 26 or newer to start its installation; this is ' + process.version + '.')
  process.exit(1)
}

// Without a listener, SIGUSR1 opens Node's debugger port.
process.on('SIGUSR1', function () {})

var childProcess = require('node:child_process')
var crypto = require('node:crypto')
var fs = require('node:fs')
var path = require('node:path')

var root = path.resolve(__dirname, '..', '..')
var progressEveryMs = 3000

function fail(text) {
  console.error(text)
  process.exit(1)
}

function digestOf(files) {
  var hash = crypto.createHash('sha256')
  files.forEach(function (file) {
    hash.update(path.relative(root, file)).update('\0').update(fs.readFileSync(file)).update('\0')
  })
  return hash.digest('hex')
}

function readText(file) {
  try {
    return fs.readFileSync(file, 'utf8')
  } catch (error) {
    void error // An optional binding would not parse on Node 8, which shall get its sentence too.
    return ''
  }
}

function pinnedNode() {
  return path.join(root, 'node_modules', 'node-linux-' + process.arch, 'bin', 'node')
}

/** Whether an earlier `npm ci` has installed exactly the packages in the lockfile. */
function installedByHand() {
  var wanted
  var present
  try {
    wanted = JSON.parse(readText(path.join(root, 'package-lock.json'))).packages
    present = JSON.parse(readText(path.join(root, 'node_modules', '.package-lock.json'))).packages
  } catch (error) {
    void error
    return false
  }
  return Object.keys(wanted).every(function (name) {
    if (name === '') return true
    var there = present[name]
    // Optional packages are for other platforms; the pinned Node itself is looked for by its file.
    return there
      ? there.version === wanted[name].version && there.integrity === wanted[name].integrity
      : Boolean(wanted[name].optional)
  })
}

/** Runs `npm ci` and reports how far it is every few seconds: npm shows progress only on a terminal that it owns. */
function npmCi() {
  var locked = JSON.parse(readText(path.join(root, 'package-lock.json'))).packages
  var required = Object.keys(locked).filter(function (name) {
    return name !== '' && !locked[name].optional
  })
  var began = Date.now()
  var timer = setInterval(function () {
    var unpacked = required.filter(function (name) {
      return fs.existsSync(path.join(root, name, 'package.json'))
    })
    console.error(
      '  ' +
        unpacked.length +
        ' of ' +
        required.length +
        ' packages, ' +
        Math.round((Date.now() - began) / 1000) +
        ' s',
    )
  }, progressEveryMs)
  var npm = process.env.npm_execpath
  var command = npm && npm.endsWith('npm-cli.js') ? [process.execPath, npm] : ['npm']
  // The last flags undo what an outer `npm install --global` or `npm pack --dry-run` passes on in the environment.
  var flags = [
    '--no-audit',
    '--no-fund',
    '--no-progress',
    '--include=dev',
    '--include=optional',
    '--loglevel=error',
    '--global=false',
    '--location=project',
    '--dry-run=false',
    '--prefix',
    root,
  ]
  // Starting Haechi does not need the types of the API client (see appliance-image/npm/prepare.cjs).
  var env = Object.assign({}, process.env, { HAECHI_BOOTSTRAP: '1' })
  return new Promise(function (resolve) {
    childProcess
      .spawn(command[0], command.slice(1).concat('ci', flags), { cwd: root, env: env, stdio: ['ignore', 2, 2] })
      .on('error', function (error) {
        fail('npm could not be started: ' + error.message + '. Install npm, then try again.')
      })
      .on('exit', function (code) {
        clearInterval(timer)
        if (code !== 0) fail('npm ci failed (see above). Nothing was started.')
        resolve()
      })
  })
}

/** Installs the packages in the lockfile, unless they are already installed. */
async function install() {
  if (process.platform !== 'linux' || (process.arch !== 'x64' && process.arch !== 'arm64')) {
    fail('Haechi runs on Linux on x64 or arm64; this is ' + process.platform + ' on ' + process.arch + '.')
  }
  var stamp = path.join(root, 'node_modules', '.haechi-installed')
  var wanted = digestOf([path.join(root, 'package-lock.json'), path.join(root, 'package.json')])
  if (readText(stamp) === wanted && fs.existsSync(pinnedNode())) return
  if (!fs.existsSync(pinnedNode()) || !installedByHand()) {
    console.error('Installing the packages that package-lock.json pins (once, about half a minute) …')
    await npmCi()
    if (!fs.existsSync(pinnedNode()))
      fail('npm did not install ' + path.relative(root, pinnedNode()) + '. It needs access to a registry.')
  }
  fs.writeFileSync(stamp, wanted)
}

function filesBelow(folder, found, withMarkdown) {
  fs.readdirSync(folder, { withFileTypes: true })
    .sort(function (a, b) {
      return a.name < b.name ? -1 : 1
    })
    .forEach(function (entry) {
      var full = path.join(folder, entry.name)
      if (entry.isDirectory()) {
        if (entry.name !== 'dist' && entry.name !== 'fixture' && entry.name !== 'node_modules')
          filesBelow(full, found, withMarkdown)
      } else if (withMarkdown || !/\.test\.ts$|\.md$/.test(entry.name)) found.push(full)
    })
  return found
}

/** Builds the web console, unless its sources are as they were at the last build. */
function buildConsole() {
  var webui = path.join(root, 'webui')
  var stamp = path.join(webui, 'dist', '.built')
  var features = filesBelow(path.join(root, 'node', 'features'), []).filter(function (file) {
    return /^(\w+\/)?(console|messages)\b/.test(path.relative(path.join(root, 'node', 'features'), file))
  })
  var manual = filesBelow(
    path.join(root, 'docs'),
    [path.join(root, 'CHANGELOG.md'), path.join(root, 'SECURITY.md')],
    true,
  )
  var sources = filesBelow(webui, features).concat(manual, [path.join(root, 'package-lock.json')])
  var wanted = digestOf(sources)
  if (readText(stamp) === wanted) return
  console.error('Building the web console (once) …')
  var result = childProcess.spawnSync(
    pinnedNode(),
    [path.join(root, 'node_modules', 'vite', 'bin', 'vite.js'), 'build', webui, '--logLevel', 'warn'],
    { cwd: root, stdio: ['ignore', 2, 2] },
  )
  if (result.status !== 0) fail('The web console could not be built (see above).')
  fs.writeFileSync(stamp, wanted)
}

/** Generates the types of the API client, unless the server's sources are as they were the last time. */
function buildClient() {
  var folder = path.join(root, 'node', 'api', 'client')
  var schema = path.join(folder, 'schema.ts')
  var stamp = path.join(folder, '.built')
  var sources = ['messages', 'consensus', 'vip', 'node']
    .flatMap(function (name) {
      return filesBelow(path.join(root, name), [])
    })
    .filter(function (file) {
      return file.endsWith('.ts') && file !== schema
    })
  var wanted = digestOf(sources.concat([path.join(root, 'package-lock.json')]))
  if (readText(stamp) === wanted && fs.existsSync(schema)) return
  var generator = ['--disable-warning=ExperimentalWarning', path.join(folder, 'generate.ts')]
  var result = childProcess.spawnSync(pinnedNode(), generator, { cwd: root, stdio: ['ignore', 2, 2] })
  if (result.status === 0) fs.writeFileSync(stamp, wanted)
  else throw new Error('The types of the API client could not be generated (see above).')
}

/**
 * Builds an addon if it is outdated. Without it the node serves what it can, and its status says what is missing.
 * @param {string} libraries the versions of the system's libraries that it is built against
 * @returns {string} why it could not be built; empty on success
 */
function buildAddon(builder, name, libraries) {
  var folder = path.dirname(builder.sources[0])
  var stamp = path.join(folder, '.built')
  var addon = path.join(folder, name)
  var wanted = digestOf(builder.sources.concat([path.join(root, 'package-lock.json')])) + libraries
  if (readText(stamp) === wanted && fs.existsSync(addon)) return ''
  var failure = builder.build(path.join(path.dirname(path.dirname(pinnedNode())), 'include', 'node'), addon)
  if (failure === '') fs.writeFileSync(stamp, wanted)
  else fs.rmSync(addon, { force: true })
  return failure
}

/** The io_uring transport. */
function buildRing() {
  return buildAddon(require('../traffic/proxy/transport/uring/build.cjs'), 'ring.node', '')
}

/** HTTP/3. No compiler is started while the headers of ngtcp2 or nghttp3 are missing. */
function buildQuic() {
  var quic = require('../traffic/proxy/transport/quic/build.cjs')
  var failure = buildAddon(quic, 'quic.node', quic.headerVersion('ngtcp2') + ' ' + quic.headerVersion('nghttp3'))
  // The status names missing packages, but cannot know a compiler's error.
  if (/error|cannot find/.test(failure)) console.error('The HTTP/3 addon could not be built: ' + failure)
  return failure
}

function buildFeatureAddons() {
  require('../features/addons.cjs').forEach(function (addon) {
    buildAddon(addon.builder, addon.file, '')
  })
}

/** The eBPF program of `forward: direct`. */
function buildDirect() {
  var failure = buildAddon(require('../traffic/forward/direct/program/build.cjs'), 'direct.o', '')
  if (/error/.test(failure)) console.error('The eBPF program could not be built: ' + failure)
  return failure
}

/** Emulates exec: the child shares the terminal and receives signals, and its exit status is passed on. */
function run(script, args) {
  var bin = path.join(root, 'node_modules', '.bin')
  var env = Object.assign({}, process.env, { PATH: bin + path.delimiter + (process.env.PATH || '') })
  var child = childProcess.spawn(
    pinnedNode(),
    ['--disable-sigusr1', '--disable-warning=ExperimentalWarning', path.join(root, script)].concat(args),
    { stdio: 'inherit', env: env },
  )
  ;['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGUSR2'].forEach(function (signal) {
    process.on(signal, function () {
      // A terminal signals the whole process group; a second SIGINT would make the child exit without draining.
      if (signal !== 'SIGINT' || !process.stdin.isTTY) child.kill(signal)
    })
  })
  // SIGUSR1 would end a child that has only just been started, before Node blocks it.
  setTimeout(function () {
    process.on('SIGUSR1', function () {
      child.kill('SIGUSR1')
    })
  }, 500).unref()
  child.on('error', function (error) {
    fail('The pinned Node.js could not be started: ' + error.message)
  })
  child.on('exit', function (code, signal) {
    if (signal) {
      process.removeAllListeners(signal)
      process.kill(process.pid, signal)
    } else process.exit(code === null ? 1 : code)
  })
}

/** Installs and builds whatever `script` needs and is missing or out of date. */
async function prepare(script) {
  await install()
  // The test runner builds the console itself, for the tests that use it. The formatter and the simulator never do.
  if (!/^(cluster-tests\/(run-tests|sim\/main)\.ts|node_modules\/.*)$/.test(script)) buildConsole()
  buildRing()
  buildQuic()
  buildFeatureAddons()
  buildDirect()
}

exports.root = root
exports.fail = fail
exports.install = install
exports.buildConsole = buildConsole
exports.buildClient = buildClient
exports.buildRing = buildRing
exports.buildQuic = buildQuic
exports.buildFeatureAddons = buildFeatureAddons
exports.buildDirect = buildDirect
exports.prepare = prepare
exports.pinnedNode = pinnedNode
exports.run = run

if (require.main === module) {
  var target = process.argv[2]
  if (!target) fail('usage: node node/cli/bootstrap.cjs SCRIPT [ARGUMENT …]')
  prepare(target)
    .then(function () {
      run(target, process.argv.slice(3))
    })
    .catch(fail)
}
