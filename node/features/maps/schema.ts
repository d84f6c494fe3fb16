/** Maps: named tables from a key to a value. */
import Type, { type Static } from 'typebox'
import type { FeatureSchema } from '../../config/schema/base/feature.ts'
import {
  annotated,
  closed,
  oneLinePattern,
  Name,
  OneOf,
  OptionalField,
  Switch,
  TextLine,
} from '../../config/schema/base/parts.ts'
import { mapsMessages } from './messages/en.ts'

/** `entries` and `patterns` count all maps together. `depth`: maps that use each other. */
export const mapLimits = { maps: 1000, entries: 150_000, patterns: 1000, depth: 4 } as const

const Text = (description: string, minLength = 0) =>
  Type.String({ pattern: oneLinePattern, minLength, maxLength: 1024, description })

const Result = (description: string) => annotated(Text(description), { literal: 'text' })

export const MapEntry = Type.Object(
  {
    exact: Type.Optional(Text('Matches a key that equals this text.')),
    prefix: Type.Optional(Text('Matches a key that starts with this text.', 1)),
    suffix: Type.Optional(Text('Matches a key that ends with this text.', 1)),
    regex: Type.Optional(
      TextLine(512, 'Matches a key in which this regular expression is found; syntax in docs/reference/variables.md.'),
    ),
    network: Type.Optional(Text('Matches a key that is an IP address in this network (CIDR), or this address.', 1)),
    value: Result('The result. With `regex`, `$0` to `$9` are its captures and `$$` is a dollar sign.'),
  },
  { ...closed, description: 'An entry. It has exactly one of `exact`, `prefix`, `suffix`, `regex` and `network`.' },
)
export type MapEntry = Static<typeof MapEntry>

export const NamedMap = Type.Object(
  {
    name: Name,
    key: Type.Optional(
      TextLine(
        1024,
        'What is looked up: a text with variables, such as `$host`. With `$path`, `$host`, `$host$path` or `$tls_server_name`, entries are normalized as in routes, and the first of two equal ones wins. With `$client_ip` or `$server_ip`, an IPv6 address can have any spelling. Left out: only scripts use the map.',
      ),
    ),
    default: Type.Optional(Result('The result if no entry matches. Left out: an empty text.')),
    ignoreCase: Switch(
      false,
      'true: `exact`, `prefix` and `suffix` ignore the case of ASCII letters. A `regex` uses `(?i)`.',
    ),
    order: OptionalField(
      OneOf(['specific', 'listed'], {
        description:
          'Which of several matching entries wins. `specific` (the default): exact, then the smallest network, the longest suffix, the longest prefix, and the first regular expression. `listed`: the first in the list.',
      }),
      { implied: 'specific' },
    ),
    variables: Switch(false, 'true: the values and `default` can have variables.'),
    // Keep it last: the canonical text of a map is written and parsed in steps.
    entries: Type.Array(MapEntry, { maxItems: mapLimits.entries, default: [], description: 'Keys and their values.' }),
  },
  {
    ...closed,
    description:
      'A table from a key to a value. Regular expressions are tried one by one; other entries are in a hash table. In a script’s lookup, captures are expanded, but other variables are not.',
  },
)
export type NamedMap = Static<typeof NamedMap>

export const mapsSchema = {
  document: {
    maps: OptionalField(
      Type.Array(NamedMap, {
        maxItems: mapLimits.maps,
        description: 'Lookup tables for the variable `${map.NAME}`, for the `poolMap` of routes, and for scripts.',
      }),
      { describeEntry: mapsMessages.named },
    ),
  },
} satisfies FeatureSchema
