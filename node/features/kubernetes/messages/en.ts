/** Problems of the Kubernetes integration. */
import { defineMessages } from '../../../../messages/message.ts'

export const kubernetesMessages = defineMessages('kubernetes', {
  // The API client and EndpointSlices.
  connectionFailed: 'the connection to the Kubernetes API server failed: {{cause}}',
  timeout: 'the Kubernetes API server did not complete its response within {{seconds}} s',
  unauthorized: 'the Kubernetes API server rejected the token or client certificate (status 401)',
  status: 'the Kubernetes API server returned status {{status}}',
  statusWithDetail: 'the Kubernetes API server returned status {{status}}: {{detail}}',
  invalidResponse: 'the response is not a valid response of the Kubernetes API',
  responseTooLarge: 'the response of the Kubernetes API server exceeds {{limit}} bytes',
  tooManyObjects: 'the Kubernetes API server has more than {{limit}} matching objects',
  processingFailed: 'an object from the Kubernetes API server could not be processed: {{cause}}',
  invalidObjectName: '"{{name}}" is not a valid name of a Kubernetes object',
  noSlices: 'Service {{service}} does not exist or has no EndpointSlices',
  sliceSkipped: 'EndpointSlice {{name}} is skipped: its address type is {{addressType}}, not IPv4 or IPv6',
  slicesWithoutPorts: 'the endpoints of Service {{service}} have no ports; set `port`',
  ambiguousSlicePort: 'Service {{service}} does not have exactly one port ({{ports}}); set `portName` or `port`',
  unknownSlicePort: 'the endpoints of Service {{service}} have no port {{port}}; they have {{ports}}',
  clientClosed: 'the connection to the Kubernetes API server was closed',

  // The controller for Services and Ingresses.
  needsCluster:
    'the Kubernetes controller needs a cluster: start one with haechi init and haechi start, or remove this field',
  badAddressRange: 'expected an address, a range such as 192.0.2.10-192.0.2.20, or a prefix without host bits',
  emptyAddressPool: 'the address pool needs at least one address',
  addressOutsidePool: 'the requested address {{address}} is not in the address pool',
  addressInUse: 'the requested address {{address}} is in use',
  poolExhausted: 'the address pool has no free IPv{{family}} address',
  badAddressRequest:
    '"{{address}}" cannot be requested: expected at most one address for each IP family of the Service',
  tooManyPorts: 'a Service can have at most {{max}} ports',
  unsupportedProtocol: 'port {{port}} uses {{protocol}}; only TCP and UDP are supported',
  portTaken: 'port {{port}} is used by another program on the Haechi nodes',
  noNodePort: 'port {{port}} of Service {{service}} has no node port',
  resourceBackend: 'resource backends are not supported; use a Service',
  backendMissing: 'Service {{service}} does not exist',
  backendPortMissing: 'Service {{service}} has no TCP port {{port}}',
  externalName: 'Service {{service}} is of type ExternalName, which is not supported',
  appProtocolIgnored:
    'port {{port}} of Service {{service}} gets HTTP/1.1, because its appProtocol {{protocol}} is not supported',
  backendNotVerified:
    'requests for Service {{service}} get 503, because {{annotation}} requires verifying its certificate, which is not supported',
  tooManyPaths: 'an Ingress can have at most {{max}} paths and default backends',
  unsupportedPath:
    'path "{{path}}" is not supported: expected up to 2048 printable characters, counted after percent-encoding, without *, ? and #',
  hostTaken: 'host {{host}} belongs to an Ingress in namespace {{namespace}}',
  guardNotEnforced:
    'requests get 403, because these annotations may restrict access and are not supported: {{annotations}}',
  noRoomToBlock:
    'the 403 routes exceed a limit, so requests get 404, and all other routes of this namespace that match its hosts are removed',
  pathClosed: '{{path}} is not served, because it could get requests for the blocked Ingress {{other}}',
  annotationsIgnored: 'these annotations are not supported and have no effect: {{annotations}}',
  directivesIgnored: 'these parts of configuration-snippet have no effect: {{directives}}',
  canaryIgnored: 'this Ingress gets no requests, because {{annotation}} is not supported',
  annotationValue: '{{annotation}}: "{{value}}" is not supported; valid values include {{example}}',
  annotationCapped: '{{annotation}} is reduced to the maximum of {{max}} seconds',
  bufferingCapped:
    'proxy-body-size: a body without Content-Length gets 413 above {{bytes}} bytes, unless proxy-request-buffering is off',
  annotationVariable: '{{annotation}}: the variable {{variable}} is not supported',
  canaryWithoutMain:
    'the canary gets no requests for {{path}}, because no Ingress of this namespace forwards that path to a Service',
  canaryGuardDiffers:
    'the canary gets no requests for {{path}}, because the main Ingress does not have the same {{annotation}}',
  canaryInherits: 'these annotations have no effect on a canary, which uses those of the main Ingress: {{annotations}}',
  passthroughNeedsHost: 'ssl-passthrough applies only to exact hosts that have the path /',
  passthroughBlocked: '{{host}} is blocked, because ssl-passthrough would bypass {{guard}}',
  passedThrough: '{{path}} gets no HTTPS requests, because Ingress {{other}} has ssl-passthrough for its host',
  pathTaken: '{{path}} is already routed by Ingress {{other}}',
  defaultBackendTaken: 'the default backend of Ingress {{other}} is used instead',
  secretMissing: 'there is no Secret {{secret}} of type kubernetes.io/tls',
  secretInvalid: 'Secret {{secret}} cannot be used: {{cause}}',
  invalidResult: 'the resulting configuration is not valid: {{cause}}',
  notApplied: 'the change was not applied: {{cause}}',
  gatewayApiUnreadable: 'the Gateway API is off, because it cannot be read (see rbac.yaml for the rights): {{cause}}',
  gatewayApiMissing: 'these Gateway API kinds have no CRD of a supported version, and are not served: {{kinds}}',
  tooManyReferences:
    '{{object}} is not read: objects may refer to at most {{total}} Secrets and ConfigMaps, {{perNamespace}} per namespace',
  objectsRefused: '{{total}} refused or outdated',
  notListed: 'waiting for the first complete list of objects',
  expectedName: 'expected a Kubernetes name: up to 63 lower-case letters, digits and hyphens',
})
