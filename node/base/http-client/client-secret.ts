/** How an OpenID Connect client presents its secret at the token endpoint. */
import * as oidc from 'openid-client'

/** HTTP Basic, the default of OpenID Connect Discovery §3, unless the provider takes the secret only in the form. */
export function secretAuthentication(secret: string): oidc.ClientAuth {
  return (server, ...request) => {
    const methods = server.token_endpoint_auth_methods_supported
    const offers = (method: string): boolean => Array.isArray(methods) && methods.includes(method)
    const inForm = offers('client_secret_post') && !offers('client_secret_basic')
    return (inForm ? oidc.ClientSecretPost(secret) : basicAuthentication(secret))(server, ...request)
  }
}

/**
 * RFC 6749 §2.3.1. Unlike the library, it leaves `-`, `.`, `_` and `~` unescaped. A provider that decodes the
 * credentials reads both forms alike, and one that does not needs this form.
 */
function basicAuthentication(secret: string): oidc.ClientAuth {
  const encode = (text: string): string => encodeURIComponent(text).replaceAll('%20', '+')
  return (_server, client, _body, headers) =>
    headers.set('authorization', `Basic ${btoa(`${encode(client.client_id)}:${encode(secret)}`)}`)
}
