// npm's `postinstall` script: compiles the io_uring addon of an installed package. Without a compiler the proxy uses
// node:net, so this script never fails. A clone builds its addon in node/cli/bootstrap.cjs instead.
'use strict'
var fs = require('node:fs')
var path = require('node:path')

var root = path.resolve(__dirname, '..', '..')

/** Returns why there is no addon, or '' when it was built. */
function buildAddon() {
  var folder = path.join(root, 'dist', 'node', 'proxy', 'transport', 'uring')
  try {
    var node = path.dirname(require.resolve('node-linux-' + process.arch + '/package.json'))
    return require(path.join(folder, 'build.cjs')).build(
      path.join(node, 'include', 'node'),
      path.join(folder, 'ring.node'),
    )
  } catch (error) {
    return error.message
  }
}

if (!fs.existsSync(path.join(root, 'node', 'cli', 'bootstrap.cjs'))) {
  var reason = buildAddon()
  if (reason !== '') console.error('The io_uring addon was not built (' + reason + '). Haechi works without it.')
}
