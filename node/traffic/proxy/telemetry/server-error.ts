/** The one definition of an error for the console, CLI and alarms: a server-side failure of a request or session. */
import { grpcStatusNames } from '../../../config/values/grpc.ts'
import { errorKinds, type ErrorCode } from '../shared/error-codes.ts'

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
  if (status >= 500) return code !== 'maintenance'
  // The code tells whose fault it is: a malformed call also gets the gRPC status `internal`.
  if (code !== '') return errorKinds[code].isServerError === true
  return grpcStatus > 0 && isServerGrpcStatus[grpcStatus] !== false
}

/**
 * Whether Haechi itself redirected or refused a request that is no server error. Such a request succeeds or fails
 * whatever the state of the servers, so error rates and availability leave it out.
 * @param hasResponse a member, the cache or a static file has responded
 */
export function isRedirectOrRefusal(status: number, code: ErrorCode | '', hasResponse: boolean): boolean {
  return !hasResponse && (status >= 300 || (code !== '' && errorKinds[code].refuses !== undefined))
}
