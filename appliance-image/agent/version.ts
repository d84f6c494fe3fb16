/** Which of two releases is the newer one (Semantic Versioning 2.0.0, section 11). Pure. */
import compareLoose from 'semver/functions/compare-loose.js'
import valid from 'semver/functions/valid.js'

/** Negative if `a` is older, 0 if equal, positive if newer. Build metadata after `+` is ignored. */
export const compareVersions = (a: string, b: string): number => compareLoose(a, b)

/** The version of a security rebuild, with its time in UTC. Every released appliance accepts build metadata. */
export const rebuildVersion = (version: string, time: Date): string =>
  `${version}+deb.${time.toISOString().slice(0, 16).replaceAll(/\D/g, '')}`

const rebuildTimeOf = (version: string): number => Number(/\+deb\.(\d+)$/.exec(version)?.[1] ?? 0)

/** Whether `offered` is an older version than `running`, or the same version with older Debian packages. */
export const isDowngrade = (offered: string, running: string): boolean =>
  (compareVersions(offered, running) || rebuildTimeOf(offered) - rebuildTimeOf(running)) < 0

/** `compareVersions` throws for other texts. */
export const isVersion = (text: string): boolean =>
  /^\d{1,9}\.\d{1,9}\.\d{1,9}(-[\dA-Za-z.-]{1,64})?(\+[\dA-Za-z.-]{1,64})?$/.test(text) && valid(text, true) !== null
