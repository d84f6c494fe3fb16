// npm's `prepare` script: builds dist/ for `npm pack` and for an installation from a git URL. Runs on any Node >= 18.
'use strict'
var bootstrap = require('../../node/cli/bootstrap.cjs')
var fs = require('node:fs')

var command = process.env.npm_command
var project = process.env.npm_config_local_prefix
// npm also calls this script for `npm ci` and `npx haechi` in a clone, which runs its sources and needs no dist/.
var isOwnClone = project !== undefined && fs.realpathSync(project) === bootstrap.root
if (command === 'pack' || command === 'publish' || command === 'run' || !isOwnClone) {
  bootstrap.install().then(function () {
    bootstrap.buildConsole()
    bootstrap.run('appliance-image/npm/build.ts', [])
  })
}
