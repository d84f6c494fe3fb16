/** The nginx modules that features translate. The interface is in ../import/draft/nginx-guard.ts. */
export { modsecurity } from './waf/nginx.ts'
