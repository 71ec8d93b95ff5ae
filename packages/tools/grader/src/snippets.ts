/** The code and configuration snippets that only `grade` prints. test/clients/strict.slow.test.ts runs them. */

import type { Snippet } from '@fourtwelve/client'

/**
 * The fix for a Go client that fails the `redirect` trial. It makes Go's HTTP client follow all redirects, because
 * Vault's Go client follows only the first and treats a second 307 as a success.
 */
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

/**
 * The Vault Proxy configuration for a program that logs in with a TLS certificate. The program's connection ends at the
 * Proxy, so the Proxy has to present the certificate to Vault itself.
 */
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
