/** English texts of the cache. */
export const en = {
  note: 'Each node has its own cache. Counts begin when the node starts.',
  off: 'The cache is not in use',
  offNext: 'Turn on the cache for an HTTP listener or a route.',
  size: 'Size',
  entries: 'Entries',
  ratio: 'Hit ratio',
  ratioNote: 'Hits include stale and revalidated responses. The ratio leaves out bypasses.',
  hits: 'Hits',
  misses: 'Misses',
  bypasses: 'Bypasses',
  evictions: 'Evictions',
  purge: 'Purge',
  purgeTitle: 'Purge the cache on all nodes',
  by: 'Purge by',
  kind: { urls: 'URL', prefixes: 'Prefix', tags: 'Tag', all: 'Everything' },
  targets: { urls: 'URLs', prefixes: 'URL prefixes', tags: 'Tags' },
  wildcardHint: 'A final * matches any rest.',
  targetsHint: 'One per line, at most {{limit}}.',
  allWarning: 'Members receive all requests until the cache has filled again.',
  purged: 'Purged on {{nodes}}. Entries removed: {{entries}} ({{size}}).',
  pending: 'Not confirmed yet by {{nodes}}. A node applies the purge when it reaches the cluster.',
  skipped: 'Skipped writes',
  errors: 'Errors',
  disk: {
    title: 'Disk cache',
    note: 'Survives restarts. Writes are skipped while the disk is slow or full.',
    state: 'State',
    states: { loading: 'Loading', ready: 'Ready', full: 'Disk full', stalled: 'Stalled', unavailable: 'Unavailable' },
  },
  warming: {
    title: 'Cache warming',
    note: 'Each node fetches the public objects that the other nodes serve most often.',
    wanted: 'Wanted objects',
    warm: 'Warm objects',
    stored: 'Stored responses',
    failed: 'Failed requests',
  },
  ignoreQuery: 'Ignore the whole query',
  shared: { cacheStore: 'Cache size' },
  filters: { cache: { title: 'Cache', note: 'Stores responses, following their Cache-Control.' } },
  fields: {
    cache: {
      key: ['Cache key'],
      ttl: [
        'TTL rules',
        'For responses that state no lifetime. The first matching rule applies. An override never caches private, no-store or no-cache responses.',
      ],
      staleWhileRevalidate: ['Stale while revalidate', 'Serve expired responses during a refresh.'],
      staleIfError: ['Stale if error', 'Serve expired responses if members fail.'],
      heuristicFreshness: [
        'Heuristic freshness',
        'Guesses a missing lifetime from Last-Modified. All clients share these responses, so leave it off for sites with a login.',
      ],
      lockTimeout: ['Lock timeout', 'Concurrent misses wait for the first one.'],
      allowAuthenticated: ['Cache authenticated requests', 'Responses marked as shareable are served to all users.'],
    },
    key: {
      query: ['Query parameters in the key', 'Empty: all parameters.'],
      ignoreQuery: ['Ignored query parameters', 'Such as utm_*.'],
      headers: ['Headers in the key', 'Each value gets its own cache entry.'],
      cookies: ['Cookies in the key', 'Each value gets its own cache entry.'],
    },
    ttl: { statuses: ['Status codes'], freshFor: ['TTL'], override: ['Override the member’s lifetime'] },
    disk: {
      maxBytes: ['Disk cache limit', 'Per node. Empty: no disk cache.'],
      maxObjectBytes: ['Largest body on disk', 'Empty: a quarter of the disk cache.'],
      minFreeBytes: ['Free space to keep', 'Empty: automatic.'],
      indexBytes: ['Disk index memory', 'A change empties the disk cache.'],
      directory: ['Disk cache directory', 'Administrators only. Empty: in the data directory.'],
    },
    cacheStore: {
      disk: ['Disk cache'],
      maxBytes: ['Cache size', 'Per node. A change empties the cache.'],
      maxObjectBytes: ['Largest cached body', 'At most a quarter of the cache. Empty: automatic.'],
      warmObjects: ['Objects to warm', 'A standby fetches the most requested ones. 0: off.'],
      warmRequestsPerSecond: ['Warming requests per second', 'From each node to the members.'],
    },
  },
}

declare global {
  interface FeatureWords {
    cache: typeof en
  }
}
