/** The one definition of an error in the console, the CLI and alarms: a request or session that failed on the server side. */
import { grpcStatusNames } from '../../config/values/grpc.ts'
import type { ErrorCode } from '../shared/memory.ts'

/** Failures of a member or of the proxy. They also end TCP sessions and responses that began with a 200. */
const serverCodes: ReadonlySet<ErrorCode> = new Set([
  'no-member-available',
  'member-connect-failed',
  'member-connect-timeout',
  'member-tls-failed',
  'member-timeout',
  'member-closed',
  'member-reset',
  'member-drained',
  'member-down',
  'bad-member-response',
  'queue-full',
  'queue-timeout',
  'concurrency-limit',
  'circuit-open',
  'maintenance',
  'route-timeout',
  'grpc-timeout',
  'compression-failed',
  'descriptor-limit',
  'resource-limit',
  'waf-unavailable',
])

const serverGrpcNames = new Set([
  'unknown',
  'deadline-exceeded',
  'unimplemented',
  'internal',
  'unavailable',
  'data-loss',
])
const isServerGrpcStatus = grpcStatusNames.map((name) => serverGrpcNames.has(name))

/**
 * @param status HTTP status sent to the client; 0: none
 * @param grpcStatus -1: not a gRPC call
 * @param code empty if the proxy saw no failure
 */
export function isServerError(status: number, grpcStatus: number, code: ErrorCode | ''): boolean {
  if (status >= 500) return true
  // The code tells whose fault it is: a malformed call also gets the gRPC status `internal`.
  if (code !== '') return serverCodes.has(code)
  return grpcStatus > 0 && isServerGrpcStatus[grpcStatus] !== false
}
