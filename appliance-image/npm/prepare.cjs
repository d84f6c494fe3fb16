// npm's `prepare` script: builds dist/ for `npm pack` and for an installation from a git URL, and generates the types
// of the API client for those and for `npm ci` in a clone. Runs on the host's Node.
'use strict'
var bootstrap = require('../../node/cli/bootstrap.cjs')
var fs = require('node:fs')
var path = require('node:path')

var env = process.env

function isThisClone(directory) {
  return directory !== undefined && fs.existsSync(directory) && fs.realpathSync(directory) === bootstrap.root
}

function build(args) {
  require('./manifest.cjs').restore()
  bootstrap
    .install()
    .then(function () {
      bootstrap.buildConsole()
      bootstrap.buildClient()
      bootstrap.run('appliance-image/npm/build.ts', args)
    })
    .catch(bootstrap.fail)
}

var globalInstallation = path.join(env.npm_config_global_prefix || '', 'lib', 'node_modules', 'haechi')

if (path.basename(bootstrap.root).startsWith('git-clone') && isThisClone(globalInstallation)) {
  // `npm install --global git+…` runs a second `npm install` in its temporary clone, which inherits `--global`
  // (pacote's lib/git.js). That replaces the partial installation and its dependencies with a link to the clone.
  // Afterwards the link becomes a directory again, and the build restores the dependencies.
  if (env._PACOTE_NO_PREPARE_ === undefined) {
    fs.unlinkSync(globalInstallation)
    fs.mkdirSync(globalInstallation, { recursive: true })
    build([globalInstallation])
  }
} else if (['pack', 'publish', 'run'].includes(env.npm_command) || !isThisClone(env.npm_config_local_prefix)) {
  // Not for `npm ci` and `npx haechi` in a clone, which runs its sources.
  build([])
} else if (['ci', 'install'].includes(env.npm_command) && env.HAECHI_BOOTSTRAP === undefined) {
  // `--omit=dev` leaves out the generator, and `--omit=optional` the pinned Node.
  var generator = path.join(bootstrap.root, 'node_modules', 'openapi-typescript')
  try {
    if (fs.existsSync(generator) && fs.existsSync(bootstrap.pinnedNode())) bootstrap.buildClient()
  } catch (error) {
    // Sources that are being edited must not keep their packages from being installed.
    console.error(error.message)
  }
}
