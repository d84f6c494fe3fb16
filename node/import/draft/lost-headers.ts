/**
 * Request headers that a rule sets and the import cannot. Such a header may be a mark on which a later proxy or the
 * member refuses the request, so the rule locks its traffic unless the header is known to be harmless. Pure.
 */

/** Headers that only describe the request or the connection. */
const descriptive = new RegExp(
  `^(?:${[
    'x-forwarded-.+|x-original-.+|x-real-(ip|port|host)|forwarded|via|x-(url-)?scheme|front-end-https|early-data',
    'x-(request|correlation|trace|amzn-trace|unique)-?id|x-(request|queue)-start|traceparent|tracestate|b3|x-b3-.+',
    'connection|proxy-connection|keep-alive|upgrade|te|trailer|expect|content-length|transfer-encoding',
    'accept-encoding|range|if-range|destination|sec-websocket-.+|x-auth-request-redirect',
  ].join('|')})$`,
)

/** Identity headers: without them, the client is anonymous. */
const identity = /^(x-)?(ssl|tls|client-cert)(-|$)|(^|-)(user(name|-id)?|email|groups|authorization|token|api-key)$/

/** Whether a client gains no access when this header is missing. @param name in lower case */
export function isHarmlessHeader(name: string): boolean {
  return descriptive.test(name) || identity.test(name)
}
