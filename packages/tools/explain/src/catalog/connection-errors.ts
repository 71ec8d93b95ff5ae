/**
 * The connection errors that `explain` knows, which occur before a request is sent. Client programs often wrap them in
 * a message that only guesses at Vault's state.
 */

import type { KnownError } from './known-error.ts'

const describe = (
  error: Pick<KnownError, 'name' | 'title' | 'meaning' | 'retry'> & Partial<KnownError>,
): KnownError => ({
  status: null,
  isGeneric: true,
  lag: ['no', 'The request reached no node, so it says nothing about the state of one.'],
  scenario: null,
  page: 'docs/vault/failover.md#finding',
  ...error,
})

export const CONNECTION_ERRORS: readonly KnownError[] = [
  describe({
    name: 'name-not-resolved',
    title: 'no such host',
    pattern:
      /[Nn]o such host|Name or service not known|Temporary failure in name resolution|getaddrinfo (?:ENOTFOUND|EAI_AGAIN)|UnknownHostException|Could not resolve host/,
    meaning: 'DNS gave no address for the name of the host.',
    causes: [
      'If it always fails, the address is mistyped, or its name is not known where the client runs.',
      'If it fails at times, DNS is unreliable, or the name is that of a pod that was restarting.',
    ],
    retry: ['safe', 'The request never arrived. A retry helps only if the name is right.'],
  }),
  describe({
    name: 'connect-timeout',
    title: 'HTTP connect timed out',
    pattern: /\bHttpConnectTimeoutException\b(?:: HTTP connect timed out)?|HTTP connect timed out/,
    meaning: "Java's HTTP client could not open a connection within its connect timeout.",
    causes: [
      'If it always fails, the address is wrong, or a firewall or network policy drops the packets.',
      'If it fails during an election or a restart, a load balancer, a Service or a redirect may still point to a node that is gone.',
    ],
    retry: [
      'safe',
      'The request was not sent. To survive an election, keep retrying until the cluster has an active node.',
    ],
  }),
  describe({
    name: 'wrong-scheme',
    title: 'HTTP and HTTPS are mixed up',
    pattern: /server gave HTTP response to HTTPS client|Client sent an HTTP request to an HTTPS server/,
    meaning: 'One side uses TLS, and the other does not. The scheme of the address does not fit the listener.',
    causes: ['If that happens only at times, a standby may have redirected to an api_addr with the wrong scheme.'],
    retry: ['useless', 'Correct the scheme of the address.'],
  }),
  describe({
    name: 'certificate-refused',
    title: "the server's certificate was refused",
    // Go's x509 error counts only if it follows a URL. Otherwise it may be about a certificate in the request, not
    // about the server's certificate.
    pattern:
      /x509: (?<=https:\/\/\S{1,300}: (?:tls: failed to verify certificate: )?x509: )(?:certificate (?:signed by unknown authority|has expired|is valid for)|cannot validate certificate)|CERTIFICATE_VERIFY_FAILED|PKIX path (?:building|validation) failed/,
    meaning:
      "The client does not accept the server's certificate: its CA is unknown, it has expired, or it lacks this name.",
    causes: ['If that happens only at times, a standby may have redirected to an api_addr that the certificate lacks.'],
    retry: ['useless', 'Correct the certificate, the CA that the client trusts, or the address.'],
  }),
]
