/** Settings that templates and published sites give to their pools. The console imports this file. Pure. */

/**
 * A web page can be costly and take seconds. A server that is down is checked every second: after a deployment, the
 * first server to return takes the visitors of those that are still down.
 */
export const webCheckTiming = { interval: '5s', timeout: '5s', downInterval: '1s' } as const
