/** The snippets for OpenBao's clients. */

import { ONE_PROCESS } from './index-caveats.ts'
import type { Snippet } from './snippet.ts'

const REAL = 'on three nodes of OpenBao 2.7'

const GO_TESTED = `with OpenBao's Go client 2.7, ${REAL}`

const setInconsistent = (constant: string): Snippet => ({
  where: 'Go, after api.NewClient',
  text: `client.SetInconsistent(api.${constant})`,
  tested: GO_TESTED,
})

/** Responses to several threads arrive in any order, so the hook keeps the highest index and not the last. */
const sendWithHvac = (behavior: string): Snippet => ({
  where: 'Python, after client = hvac.Client(...)',
  text: `import base64, json, threading
# ${ONE_PROCESS}
def keep_index(r, h=client.session.headers, lock=threading.Lock(), **_):
    if new := r.headers.get("X-Vault-Index"):
        with lock:
            h["X-Vault-Index"] = max(new, h["X-Vault-Index"] or new,
                key=lambda i: int(json.loads(base64.b64decode(i))["value"]))
client.session.headers["X-Vault-Index"] = None
client.session.headers["X-Vault-Inconsistent"] = "${behavior}"
client.session.hooks["response"].append(keep_index)`,
  tested: `with hvac 2.4, ${REAL}`,
})

/**
 * The snippet keeps the index in a file, because a variable would not outlast `$(curl_bao ...)`. An error response has
 * no index, and leaves the file unchanged.
 */
const sendWithCurl = (behavior: string): Snippet => ({
  where: 'your script; call it in place of curl, with no -D',
  text: `# ${ONE_PROCESS}
bao_index=$(mktemp)
curl_bao() (
  headers=$(mktemp)
  curl -H "@$bao_index" -H 'X-Vault-Inconsistent: ${behavior}' \\
    -D "$headers" "$@" && code=0 || code=$?
  new=$(grep -i '^x-vault-index:' "$headers") && echo "$new" >"$bao_index"
  rm "$headers"; exit "$code"
)`,
  tested: `with curl, in sh, ${REAL}`,
})

type Name =
  | 'baoGoStrong'
  | 'baoGoFail'
  | 'baoGoForward'
  | 'baoGoAwait'
  | 'baoGoRetry5'
  | 'baoEnvRetry5'
  | 'baoHvacForward'
  | 'baoHvacAwait'
  | 'baoCurlForward'
  | 'baoCurlAwait'

export const OPENBAO_SNIPPETS: Readonly<Record<Name, Snippet>> = {
  baoGoStrong: {
    where: 'Go, between cfg := api.DefaultConfig() and api.NewClient(cfg)',
    text: `// ${ONE_PROCESS}\ncfg.DefaultStrongConsistency = true`,
    tested: GO_TESTED,
  },
  baoGoFail: setInconsistent('IndexInconsistentFail'),
  baoGoForward: setInconsistent('IndexInconsistentForward'),
  baoGoAwait: setInconsistent('IndexInconsistentAwait'),
  baoGoRetry5: {
    where: 'Go, between cfg := api.DefaultConfig() and api.NewClient(cfg)',
    text: 'cfg.MaxRetries = 5',
    tested: GO_TESTED,
  },
  baoEnvRetry5: {
    where: 'the environment of the bao CLI',
    text: 'export BAO_MAX_RETRIES=5',
    tested: `with the bao CLI 2.7, ${REAL}`,
  },
  baoHvacForward: sendWithHvac('forward-active-node'),
  baoHvacAwait: sendWithHvac('await-state'),
  baoCurlForward: sendWithCurl('forward-active-node'),
  baoCurlAwait: sendWithCurl('await-state'),
}
