/** The limits of the top lists and the live request view. docs/reference/logs.md states them. */

/** Longer paths and host names are truncated, in characters. */
export const maxPathLength = 200
export const maxHostLength = 100

/** Each worker aims at this many samples of requests per second, and as many of errors. */
export const samplesPerSecond = 30
export const topWindowsMinutes = [1, 5, 15] as const
export const maxTopRows = 100

/** Live views that one node serves through its API. */
export const maxViewers = 8
/** Filters that one node applies, for the viewers of all nodes together. */
export const maxWatches = 32
/** Requests that one node sends to one viewer per second. */
export const liveRequestsPerSecond = 100
