/** Validates the CA's resources (RFC 8555 §7.1, RFC 9773 §4.2). They are replicated, so each part has a limit. */
import { malformed, readProblem } from './failures.ts'
import { fieldsOf, listOf, stringOf } from './json.ts'
import type { Authorization, Challenge, Directory, Order, RenewalWindow, Result } from './types.ts'

const maxUrlLength = 1024
const maxAuthorizations = 250
const maxProfiles = 32
const challengeTypes = ['http-01', 'tls-alpn-01', 'dns-01'] as const

/** The URL unchanged, because the CA compares it with the signed one. Undefined unless it is an `https` URL. */
export function urlOf(value: unknown): string | undefined {
  const text = stringOf(value)
  return text.length <= maxUrlLength && /^https:\/\/[!-~]+$/i.test(text) && URL.canParse(text) ? text : undefined
}

function oneOf<const T>(value: unknown, choices: readonly T[]): T | undefined {
  return choices.find((choice) => choice === value)
}

/** An RFC 3339 time. */
function timeOf(value: unknown): number | undefined {
  const text = stringOf(value)
  const epochMs = /^\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)$/i.test(text) ? Date.parse(text) : NaN
  return Number.isNaN(epochMs) ? undefined : epochMs
}

/** `{ [name]: value }`, or nothing without a value. */
function optional<Name extends string, T>(name: Name, value: T | undefined): { [Key in Name]?: T } {
  return (value === undefined ? {} : { [name]: value }) as { [Key in Name]?: T }
}

export function readDirectory(document: unknown): Result<Directory> {
  const fields = fieldsOf(document)
  const [newNonce, newAccount, newOrder] = ['newNonce', 'newAccount', 'newOrder'].map((name) => urlOf(fields[name]))
  if (newNonce === undefined) return malformed('newNonce')
  if (newAccount === undefined) return malformed('newAccount')
  if (newOrder === undefined) return malformed('newOrder')
  const meta = fieldsOf(fields['meta'])
  const profiles = Object.keys(fieldsOf(meta['profiles'])).filter((name) => /^[ -~]{1,64}$/.test(name))
  const value = {
    newNonce,
    newAccount,
    newOrder,
    ...optional('renewalInfo', urlOf(fields['renewalInfo'])),
    ...optional('termsOfService', stringOf(meta['termsOfService']).slice(0, maxUrlLength) || undefined),
    ...optional('profiles', profiles.length === 0 ? undefined : profiles.slice(0, maxProfiles)),
    externalAccountRequired: meta['externalAccountRequired'] === true,
  }
  return { ok: true, value }
}

export function readOrder(document: unknown, url: string | undefined): Result<Order> {
  if (url === undefined) return malformed('Location')
  const fields = fieldsOf(document)
  const status = oneOf(fields['status'], ['pending', 'ready', 'processing', 'valid', 'invalid'])
  if (status === undefined) return malformed('status')
  const listed = listOf(fields['authorizations'])
  const authorizations = listed.slice(0, maxAuthorizations).flatMap((one) => urlOf(one) ?? [])
  if (authorizations.length !== listed.length) return malformed('authorizations')
  const finalizeUrl = urlOf(fields['finalize'])
  if (finalizeUrl === undefined) return malformed('finalize')
  const certificateUrl = urlOf(fields['certificate'])
  if (status === 'valid' && certificateUrl === undefined) return malformed('certificate')
  const value = {
    url,
    status,
    authorizations,
    finalizeUrl,
    ...optional('expiresEpochMs', timeOf(fields['expires'])),
    ...optional('certificateUrl', certificateUrl),
    ...optional('error', readProblem(fields['error'])),
  }
  return { ok: true, value }
}

export function readChallenge(document: unknown): Result<Challenge> {
  const fields = fieldsOf(document)
  const type = oneOf(fields['type'], challengeTypes)
  if (type === undefined) return malformed('type')
  const url = urlOf(fields['url'])
  if (url === undefined) return malformed('url')
  const status = oneOf(fields['status'], ['pending', 'processing', 'valid', 'invalid'])
  if (status === undefined) return malformed('status')
  // The token becomes part of a path and of a response body (RFC 8555 §8.3).
  const token = stringOf(fields['token'])
  if (!/^[\w-]{1,256}$/.test(token)) return malformed('token')
  return { ok: true, value: { type, url, status, token, ...optional('error', readProblem(fields['error'])) } }
}

export function readAuthorization(document: unknown, url: string): Result<Authorization> {
  const fields = fieldsOf(document)
  const status = oneOf(fields['status'], ['pending', 'valid', 'invalid', 'deactivated', 'expired', 'revoked'])
  if (status === undefined) return malformed('status')
  const name = stringOf(fieldsOf(fields['identifier'])['value']).toLowerCase()
  if (!/^(\*\.)?[\w.-]{1,253}$/.test(name)) return malformed('identifier')
  const listed = listOf(fields['challenges']).map(fieldsOf)
  const challenges: Challenge[] = []
  for (const type of challengeTypes) {
    const found = listed.find((one) => one['type'] === type)
    if (found === undefined) continue
    const challenge = readChallenge(found)
    if (challenge.ok) challenges.push(challenge.value)
    // Only a pending authorization needs its challenges.
    else if (status === 'pending') return challenge
  }
  const value = {
    url,
    status,
    host: name.replace(/^\*\./, ''),
    wildcard: fields['wildcard'] === true || name.startsWith('*.'),
    challenges,
    ...optional('error', readProblem(listed.find((one) => one['error'])?.['error'])),
  }
  return { ok: true, value }
}

export function readRenewalWindow(document: unknown): Result<RenewalWindow> {
  const { suggestedWindow, explanationURL } = fieldsOf(document)
  const [startEpochMs, endEpochMs] = ['start', 'end'].map((name) => timeOf(fieldsOf(suggestedWindow)[name]))
  if (startEpochMs === undefined || endEpochMs === undefined || endEpochMs <= startEpochMs)
    return malformed('suggestedWindow')
  return { ok: true, value: { startEpochMs, endEpochMs, ...optional('explanationUrl', urlOf(explanationURL)) } }
}
