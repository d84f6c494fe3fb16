// Preloaded into the nodes of the incident test. It shortens the alarm delays and the error-rate window as the code is
// loaded, from source or from the bundle, so that the product needs no switch for it.
'use strict'

const { registerHooks } = require('node:module')
const { isMainThread } = require('node:worker_threads')

const edits = [
  ['raiseMs: raiseS *', 'raiseMs: raiseS / 5 *'],
  ['clearMs: clearS *', 'clearMs: clearS / 40 *'],
  [/samples\[0\]!? <= nowMs -/, '$& 0.1 *'],
]

if (isMainThread && process.argv[1]?.endsWith('node/main.ts'))
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context)
      if (!/\.(ts|mjs)$/.test(url)) return loaded
      return { ...loaded, source: edits.reduce((text, edit) => text.replace(...edit), String(loaded.source)) }
    },
  })
