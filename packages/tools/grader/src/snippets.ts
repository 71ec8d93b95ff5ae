/** The code and configuration that only `grade` prints. test/clients/strict.slow.test.ts runs them. */

import type { Snippet } from '@fourtwelve/client'

/** Go's HTTP client then follows the redirects, before Vault's client can take the second one for a success. */
export const GO_REDIRECTS: Snippet = {
  where: 'Go, between cfg := api.DefaultConfig() and api.NewClient(cfg)',
  text: `// import "errors" and "net/http"
cfg.HttpClient.CheckRedirect = func(r *http.Request,
    via []*http.Request) error {
    if len(via) >= 10 || r.URL.Scheme != via[0].URL.Scheme {
        return errors.New("too many redirects, or another scheme")
    }
    return nil
}`,
  tested: 'with the Go client 1.23',
}

/** A Proxy ends the client's TLS connection, so it must show the certificate to Vault itself. */
export const CERTIFICATE_PROXY: Snippet = {
  where: 'proxy.hcl, with VAULT_ADDR=http://127.0.0.1:8100 for the program',
  text: `vault {
  client_cert = "client.pem"
  client_key  = "client-key.pem"
}
listener "tcp" {
  address     = "127.0.0.1:8100"
  tls_disable = true
}
api_proxy {
  enforce_consistency = "always"
  when_inconsistent   = "retry"
}`,
  tested: 'with Vault Proxy 1.19',
}
