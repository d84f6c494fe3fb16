/** Messages of the web application firewall. */
import { defineMessages } from '../../message.ts'

export const wafMessages = defineMessages('waf', {
  tagPattern: 'a rule tag of letters, digits and _ . / -',
  targetPattern: 'arg, header or cookie, optionally with a colon and a name of letters, digits and _ . : $ [ ] -',
  ruleOrTag: 'needs either rule or tag',
  pathOnly: 'must be a path without a query or fragment',
  tooManyRuleSets: 'at most {{limit}} WAF rule sets can be in use',
  notEnabled: 'the WAF is not enabled on {{name}}',
  noListener: 'there is no listener named "{{name}}"',
  noRoute: 'the listener has no route named "{{name}}"',
  libraryMissing: 'libmodsecurity cannot be loaded; install the package libmodsecurity3 ({{cause}})',
  rulesMissing:
    'the Core Rule Set is not installed; install the package modsecurity-crs, or upload a rule set ({{cause}})',
  uploadMissing: 'there is no uploaded rule set named "{{name}}"',
  badArchive: 'the rule set is not a tar.gz archive of at most {{limit}} MiB unpacked ({{cause}})',
  notRuleSet: 'the archive needs crs-setup.conf or crs-setup.conf.example, and beside it rules/*.conf',
  tooLarge: 'the rule set has more than {{rules}} MiB of rules or {{data}} MiB of data files',
  atLine: '{{file}}, line {{line}}: {{cause}}',
  notAllowed: '"{{text}}" is not allowed in a rule set',
  badSyntax: 'invalid or unsupported syntax: {{text}}',
  dataFileMissing: 'the data file "{{name}}" is not in the folder of the rule file',
  rulesRefused: 'libmodsecurity refuses the rules: {{cause}}',
  engineEnded: 'the WAF engine ended: {{cause}}',
  crashLoop: 'engines crash repeatedly ({{cause}})',
  timeLimit: 'the WAF engine was stopped because it exceeded its time limit',
})
