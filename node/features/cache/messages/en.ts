/** Messages of the cache. */
import { defineMessages } from '../../../../messages/message.ts'

export const cacheMessages = defineMessages('cache', {
  objectTooLarge: 'must be at most a quarter of maxBytes: {{limit}}',
  nothingToCache: 'this route gets no HTTP responses from members, so it has nothing to cache',
  sharedPages:
    'The `ttl` rule of {{name}} covers every path, so users who are signed in by a cookie could get each other’s pages. Limit it to public paths, unless personal pages have `Cache-Control: private`.',
  bothQueryLists: 'set either query or ignoreQuery, not both',
  reversedRange: 'the range {{range}} ends before it begins',
  warmingOff: 'has no effect while cache warming is off; set warmObjects too',
  invalidPurge: 'The purge request is invalid.',
  purgeNeedsTarget: 'give urls, prefixes or tags, or else only all: true',
  innerWildcard: 'a host or path may have * only at the end, as in https://shop.example.com/images/*',
  invalidUrl: 'must be an http or https URL without a fragment, such as https://shop.example.com/a',
  invalidTag: 'a tag consists of visible ASCII characters other than the comma',
  tooManyPurges: 'Too many purges are pending. Try again in a few seconds.',
  directoryPath: 'must be an absolute path, such as /var/cache/haechi',
  directoryForbidden: 'Only an administrator can change the directory of the disk cache.',
  diskUnavailable: 'the disk cache is unavailable: {{error}}',
  diskStalled: 'the disk of the cache does not respond',
  diskFull: 'the disk cache stores nothing, because its file system has less free space than minFreeBytes',
  purgedAll: 'everything',
  purged: '{{count}} in all: {{targets}}',
})
