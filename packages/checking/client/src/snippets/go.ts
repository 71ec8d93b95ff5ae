/** The snippets for the Go client, and for programs that are built on it. */

import { ONE_PROCESS } from './index-caveats.ts'
import type { Snippet } from './snippet.ts'

const TESTED = 'with the Go client 1.23'

const configure = (...lines: readonly string[]): Snippet => ({
  where: 'Go, between cfg := api.DefaultConfig() and api.NewClient(cfg)',
  text: lines.join('\n'),
  tested: TESTED,
})

const changeClient = (...lines: readonly string[]): Snippet => ({
  where: 'Go, after api.NewClient',
  text: lines.join('\n'),
  tested: TESTED,
})

const exportRetries = (retries: number): Snippet => ({
  where: 'the environment of the vault CLI or of Terraform',
  text: `export VAULT_MAX_RETRIES=${retries}`,
  tested: 'with the vault CLI 1.19 and the Terraform provider 5.9',
})

const READ_YOUR_WRITES = `// ${ONE_PROCESS}\ncfg.ReadYourWrites = true`

/** The snippet sets CheckRetry, because the default would also send a write 41 times to an overloaded server. */
const FAST_RETRY = `// import "context", "net/http", "time" and
// "github.com/hashicorp/go-retryablehttp"
cfg.MaxRetries, cfg.Backoff = 40, retryablehttp.DefaultBackoff
cfg.MinRetryWait, cfg.MaxRetryWait = 50*time.Millisecond, time.Second
cfg.CheckRetry = func(_ context.Context, r *http.Response,
    err error) (bool, error) {
    return err == nil && r.StatusCode == 412, nil // No other retries.
}`

type Name =
  | 'goRetry2'
  | 'goRetry5'
  | 'goFastRetry'
  | 'goReadYourWrites'
  | 'goReadYourWritesRetry5'
  | 'goFastReadYourWrites'
  | 'goConditionalForward'
  | 'goUnconditionalForward'
  | 'envRetry2'
  | 'envRetry5'
  | 'operatorRetry5'

export const GO_SNIPPETS: Readonly<Record<Name, Snippet>> = {
  goRetry2: configure('cfg.MaxRetries = 2'),
  goRetry5: configure('cfg.MaxRetries = 5'),
  goFastRetry: configure(FAST_RETRY),
  goReadYourWrites: configure(READ_YOUR_WRITES),
  goReadYourWritesRetry5: configure(READ_YOUR_WRITES, 'cfg.MaxRetries = 5'),
  goFastReadYourWrites: configure(FAST_RETRY, READ_YOUR_WRITES),
  goConditionalForward: changeClient(
    `// ${ONE_PROCESS}`,
    'client.SetReadYourWrites(true)',
    'client = client.WithRequestCallbacks(api.ForwardInconsistent())',
  ),
  goUnconditionalForward: changeClient('client = client.WithRequestCallbacks(api.ForwardAlways())'),
  envRetry2: exportRetries(2),
  envRetry5: exportRetries(5),
  operatorRetry5: {
    where: "the environment of the operator's container",
    text: 'VAULT_MAX_RETRIES=5',
    tested: 'with the Go client 1.23, not with the operator itself',
  },
}
