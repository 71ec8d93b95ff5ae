/**
 * The code and configuration snippets that only `grade` prints. Those for retries also repeat a write after a 5xx,
 * because no program passes a failover otherwise. They retry for 20 to 32 s, and then end in an error.
 * test/real/clients/fixes.slow.test.ts and redirects.slow.test.ts run them.
 */

import { ONE_PROCESS, ONE_SIDECAR, type Snippet } from '@fourtwelve/client'
import type { DialectName } from '@fourtwelve/protocol'
import type { GradedClient } from '@fourtwelve/report'

const MAY_RUN_TWICE = 'After a 5xx or a broken connection, a write may run twice.'
const GO_PLACE = 'Go, between cfg := api.DefaultConfig() and api.NewClient(cfg)'

/**
 * Writes the snippet for hvac. It changes hvac's own session, because a new one would lose the TLS settings. It keeps
 * the highest index instead of the last, because responses to several threads arrive in any order.
 */
const writeHvac = (isOpenBao: boolean): Snippet => ({
  where: 'Python, after client = hvac.Client(...)',
  text: `import base64, ${isOpenBao ? 'json, ' : ''}threading, urllib3
# ${ONE_PROCESS}
def keep_index(r, h=client.session.headers, lock=threading.Lock(), **_):
    if new := r.headers.get("X-Vault-Index"):
        with lock:
            h["X-Vault-Index"] = max(new, h["X-Vault-Index"] or new,
                key=lambda i: int(${isOpenBao ? 'json.loads(base64.b64decode(i))["value"]' : 'base64.b64decode(i).split(b":")[2]'}))
client.session.headers["X-Vault-Index"] = None${isOpenBao ? '\nclient.session.headers["X-Vault-Inconsistent"] = "forward-active-node"' : ''}
client.session.hooks["response"].append(keep_index)
# ${MAY_RUN_TWICE}
for adapter in client.session.adapters.values():
    adapter.max_retries = urllib3.Retry(
        total=7, backoff_factor=0.25, allowed_methods=None,
        status_forcelist=[412, 429, 500, 502, 503, 504],
        respect_retry_after_header=False, raise_on_status=False)`,
  tested: 'with hvac 2.4 and urllib3 2',
})

/**
 * Writes the snippet for curl. The index is in a file, because a variable would not outlast `$(vault_curl ...)`. The
 * numbers before a slash are curl's exit codes for a connection that fails, breaks or times out. After the last
 * retry, only the body of an error is printed, because a 200 that broke off can contain secrets.
 */
const writeCurl = (isOpenBao: boolean): Snippet => ({
  where: 'your script; call it in place of curl, with no -D and no body from stdin',
  text: `# ${MAY_RUN_TWICE}
# ${ONE_PROCESS}
vault_index=$(mktemp)
vault_curl() (
  set +e; d=$(mktemp -d) || exit; trap 'rm -r "$d"' EXIT
  for pause in 0 1 1 2 4 8 8; do
    sleep "$pause"; : >"$d/head"
    curl -m 60 -H "@$vault_index" -D "$d/head" ${isOpenBao ? "\\\n      -H 'X-Vault-Inconsistent: forward-active-node' " : ''}"$@" >"$d/body"; code=$?
    new=$(grep -i '^x-vault-index:' "$d/head") && echo "$new" >"$vault_index"
    http=$(awk '/^HTTP/ { s = $2 + 0 } END { print s }' "$d/head")
    case $code/$http in
      */307|*/412|*/429|*/5??|7/*|1[68]/*|28/*|35/*|5[256]/*|92/*) ;;
      *) cat "$d/body"; exit "$code" ;;
    esac
  done
  case $http in [345]??) cat "$d/body" >&2 ;; esac
  echo "vault_curl failed: HTTP \${http:-none}, curl $code" >&2; exit 22
)`,
  tested: 'with curl, in sh',
})

/** Writes the snippet for Node.js. It reads each body before it returns, so that a body that breaks off is retried. */
const writeFetch = (isOpenBao: boolean): Snippet => ({
  where: 'your Node.js program; call it in place of fetch, with a URL and no stream as the body',
  text: `// ${MAY_RUN_TWICE}
// ${ONE_PROCESS}
let vaultIndex = ''
async function vaultFetch(url, options = {}, retry = 0) {
  const rank = (i) => (i ? Number(${isOpenBao ? 'JSON.parse(atob(i)).value' : "atob(i).split(':')[2]"}) : -1)
  const headers = new Headers(options.headers)${isOpenBao ? "\n  headers.set('X-Vault-Inconsistent', 'forward-active-node')" : ''}
  if (vaultIndex) headers.set('X-Vault-Index', vaultIndex)
  try {
    const signal = options.signal ?? AbortSignal.timeout(60_000)
    const r = await fetch(url, { ...options, headers, signal })
    const text = await r.clone().text(), index = r.headers.get('X-Vault-Index')
    if (rank(index) > rank(vaultIndex)) vaultIndex = index
    if (r.status < 500 && ![307, 412, 429].includes(r.status)) return r
    throw new Error('Request failed with ' + r.status + ': ' + text)
  } catch (error) { if (retry === 7 || options.signal?.aborted) throw error }
  await new Promise((resolve) => setTimeout(resolve, 200 * 2 ** retry))
  return vaultFetch(url, options, retry + 1)
}`,
  tested: 'with Node.js 20',
})

/**
 * The fix for a Go client that fails the `redirect` trial. It makes Go's HTTP client follow all redirects, because
 * Vault's Go client follows only the first and treats a second 307 as a success.
 */
export const GO_REDIRECTS: Snippet = {
  where: GO_PLACE,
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

const GO: Snippet = {
  where: GO_PLACE,
  text: `// ${MAY_RUN_TWICE}\ncfg.MaxRetries = 6\n// ${ONE_PROCESS}\ncfg.ReadYourWrites = true\n${GO_REDIRECTS.text}`,
  tested: 'with the Go client 1.23',
}

const CLI: Snippet = {
  where: 'your script, before the first vault command',
  text: `# ${MAY_RUN_TWICE}\nexport VAULT_MAX_RETRIES=6`,
  tested: 'with the vault CLI 1.19',
}

/** The code that makes a client retry and, except for the CLI, send X-Vault-Index. */
export const RETRY_SNIPPETS: Readonly<Record<DialectName, Partial<Record<GradedClient, Snippet>>>> = {
  vault: { hvac: writeHvac(false), curl: writeCurl(false), node: writeFetch(false), go: GO, cli: CLI },
  openbao: { hvac: writeHvac(true), curl: writeCurl(true), node: writeFetch(true) },
}

/**
 * The remedy for the CLI, which cannot pass an index from one command to the next, and follows only one redirect. The
 * Proxy takes Vault's address and the TLS settings from the environment. It follows the first redirect, and the CLI the
 * second. Through a Unix socket, the CLI cannot follow a redirect to HTTPS, so the Proxy listens on a port, unless it
 * has a client certificate that other users could then use.
 */
export const CLI_PROXY: Snippet = {
  where:
    'with-proxy.sh, and run "sh with-proxy.sh YOUR_COMMAND", because the CLI needs a Vault Proxy for an index or a second redirect',
  text: `# ${MAY_RUN_TWICE}
# Set VAULT_ADDR and TLS first: vault ignores what YOUR_COMMAND sets for them.
d=$(mktemp -d) && touch "$d/log" || exit
type=tcp at=127.0.0.1:0
# A socket keeps other users from using your client certificate.
[ -z "$VAULT_CLIENT_CERT" ] || type=unix at=$d/socket
cat >"$d/proxy.hcl" <<END
listener "$type" { address = "$at", tls_disable = true }
# ${ONE_SIDECAR}
api_proxy { enforce_consistency = "always", when_inconsistent = "retry" }
END
VAULT_MAX_RETRIES=6 vault proxy -config="$d/proxy.hcl" >"$d/log" 2>&1 &
proxy=$!; trap 'kill "$proxy"; rm -r "$d"' EXIT; trap 'exit 130' INT TERM
for _ in $(seq 300); do
  addr=$(sed -n 's/.*Api Address 1: //p' "$d/log")
  [ -z "$addr" ] || break; sleep 0.1
done
[ -n "$addr" ] || { cat "$d/log" >&2; exit 1; }
VAULT_AGENT_ADDR=$addr VAULT_MAX_RETRIES=0 "$@"`,
  tested: 'with Vault 1.19',
}

const writeProxy = (tlsSettings: string): Snippet => ({
  where: 'proxy.hcl, for "vault proxy -config=proxy.hcl", with VAULT_ADDR=http://127.0.0.1:8100 only for the program',
  text: `# ${MAY_RUN_TWICE}
vault {${tlsSettings}
  retry { num_retries = 6 }
}
listener "tcp" {
  address     = "127.0.0.1:8100"
  tls_disable = true
}
# ${ONE_SIDECAR}
api_proxy {
  enforce_consistency = "always"
  when_inconsistent   = "retry"
}`,
  tested: 'with Vault Proxy 1.19',
})

/** The Vault Proxy configuration for a client that has no snippet of its own. */
export const PROXY: Snippet = writeProxy('')

/**
 * The Vault Proxy configuration for a program that logs in with a TLS certificate. The program's connection ends at the
 * Proxy, so the Proxy has to present the certificate to Vault itself.
 */
export const CERTIFICATE_PROXY: Snippet = writeProxy('\n  client_cert = "client.pem"\n  client_key  = "client-key.pem"')
