/** Namespaces. */

import { added, type ListedDifference } from '../row.ts'

export const NAMESPACES_ROWS: readonly ListedDifference[] = [
  added(/sys\/namespaces/, 'locked|tainted|uuid', 'https://developer.hashicorp.com/vault/api-docs/system/namespaces'),
  {
    name: 'ids of namespaces have five letters',
    request: /./,
    at: /(?:^|\.)(?:id|namespace_id)$/,
    real: /^\w{6}$/,
    ours: /^\w{5}$/,
    reason: 'https://developer.hashicorp.com/vault/api-docs/system/namespaces',
  },
  {
    name: 'built-in mounts of a namespace have types of their own',
    request: /./,
    at: /(?:accessor|type)$/,
    real: /^(?:auth_token|token|cubbyhole|identity|system)(?:_<hex8>)?$/,
    ours: (text) => text.replace(/^(auth_)?/, '$1ns_'),
    reason: 'https://developer.hashicorp.com/vault/docs/enterprise/namespaces',
  },
  {
    name: 'the token store of a namespace has the default type of tokens',
    request: /^GET (?:.*\/)?sys\/(?:auth|mounts\/.*\/auth\/token)$/,
    at: /^(?:data\.)?(?:token\/\.)?config\.token_type$/,
    real: 'default',
    ours: 'default-service',
    reason: 'https://developer.hashicorp.com/vault/api-docs/system/auth',
  },
  {
    name: 'tokens of other namespaces can be looked up',
    request: /auth\/token\/lookup-accessor$/,
    at: 'answer',
    real: String.raw`500 1 error occurred:\n\t* cannot lookup token in different namespace`,
    ours: /^(?:200|400 .* invalid accessor)$/,
    reason: 'https://github.com/hashicorp/vault/blob/v1.14.8/vault/token_store.go',
  },
  {
    name: 'the state of a node is the same in every namespace',
    request: /^GET (?:.*\/)?sys\/(?:health|seal-status)$/,
    at: 'answer',
    real: /^(?:400 operation (?:unavailable in namespaces|only available in root namespace)|200)$/,
    ours: /^(?:200|404 1 error occurred:\\n\\t\* unsupported path)$/,
    reason: 'https://github.com/hashicorp/vault/blob/v1.14.8/http/handler.go',
  },
  {
    name: 'a mount is at its new path at once',
    request: /./,
    at: 'answer',
    real: /route entry or namespace is tainted\.$/,
    ours: /route entry not found\.$/,
    reason: 'https://github.com/hashicorp/vault/blob/v1.14.8/vault/mount.go',
  },
  {
    name: 'in a namespace that does not exist, nothing is mounted',
    request: /./,
    at: 'answer',
    real: '404 namespace not found',
    ours: /^(?:404 no handler for route ".*"\. route entry not found\.|403 1 error occurred:\\n\\t\* permission denied)$/,
    reason: 'https://developer.hashicorp.com/vault/docs/enterprise/namespaces',
  },
  {
    name: 'a name with a slash is no name of a namespace',
    request: /sys\/namespaces\/.*\//,
    at: 'answer',
    real: '400 namespace name cannot contain /',
    ours: '400 "/" is not allowed in namespace names',
    reason: 'https://developer.hashicorp.com/vault/docs/enterprise/namespaces#namespace-naming-restrictions',
  },
  {
    name: 'some names of namespaces are reserved',
    request: /sys\/namespaces\//,
    at: 'answer',
    real: /is a reserved path and cannot be used as a namespace name$/,
    ours: (text) => text.replace('/"', '"').replace(/ name$/, ''),
    reason: 'https://developer.hashicorp.com/vault/docs/enterprise/namespaces#namespace-naming-restrictions',
  },
]
