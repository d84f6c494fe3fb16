// Preloaded into every process and thread of a test run. It loads the addons in the folder TEST_ADDONS instead of the
// checkout's own. See sanitized-addons.ts.
'use strict'

const { existsSync } = require('node:fs')
const { basename, join } = require('node:path')

const folder = process.env.TEST_ADDONS
const { dlopen } = process

if (folder !== undefined) {
  process.dlopen = (module, path, ...flags) => {
    const replacement = join(folder, basename(path))
    return dlopen(module, existsSync(replacement) ? replacement : path, ...flags)
  }
}
