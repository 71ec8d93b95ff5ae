/** The snippets for Python, Ruby and shell scripts. */

import { ONE_PROCESS } from './index-caveats.ts'
import type { Snippet } from './snippet.ts'

/**
 * These snippets modify the session that hvac has created. Given a new session, hvac would ignore the user's private
 * CA.
 */
const changeHvac = (text: string): Snippet => ({
  where: 'Python, after client = hvac.Client(...)',
  text,
  tested: 'with hvac 2.4 and urllib3 2, over TLS',
})

/** By default, urllib3 would also retry after a lost response, and after a 429 or 503 that has a Retry-After. */
const retryOn412 = (settings: string): string => `for adapter in client.session.adapters.values():
    adapter.max_retries = urllib3.Retry(
        ${settings},
        status_forcelist=[412], connect=0, read=False, other=0,
        respect_retry_after_header=False, raise_on_status=False)`

/**
 * Responses to several threads arrive in any order, so the hook keeps the highest index and not the last. Its default
 * arguments tie it to one client, because another cluster would refuse the index. The header exists from the start,
 * because adding it would break a thread that is copying the headers.
 */
const HVAC_READ_YOUR_WRITES = `import base64, threading, urllib3
# ${ONE_PROCESS}
def keep_index(r, h=client.session.headers, lock=threading.Lock(), **_):
    if new := r.headers.get("X-Vault-Index"):
        with lock:
            h["X-Vault-Index"] = max(new, h["X-Vault-Index"] or new,
                key=lambda i: int(base64.b64decode(i).split(b":")[2]))
client.session.headers["X-Vault-Index"] = None
client.session.hooks["response"].append(keep_index)
${retryOn412('total=40, backoff_factor=0.05, backoff_max=1, allowed_methods=None')}`

/**
 * The snippet retries each request separately, because a block around the whole job would repeat writes that have
 * succeeded.
 */
const retryInRuby = (options: string): Snippet => ({
  where: 'Ruby, after client = Vault::Client.new',
  text: `def client.request(*)
  with_retries(Vault::MissingRequiredStateError${options}) { super }
end`,
  tested: 'with vault-ruby 0.20',
})

type Name =
  | 'hvacRetry'
  | 'hvacRetry5'
  | 'hvacReadYourWrites'
  | 'hvacPassIndex'
  | 'rubyRetry'
  | 'rubyRetry20'
  | 'curlRetry'
  | 'sleep'

export const SCRIPT_SNIPPETS: Readonly<Record<Name, Snippet>> = {
  hvacRetry: changeHvac(`import urllib3
for adapter in client.session.adapters.values():
    adapter.max_retries = urllib3.Retry(
        total=3, backoff_factor=0.1,
        status_forcelist=[412, 500, 502, 503], raise_on_status=False)`),
  hvacRetry5: changeHvac(`import urllib3\n${retryOn412('total=5, backoff_factor=0.5, allowed_methods=None')}`),
  hvacReadYourWrites: {
    ...changeHvac(HVAC_READ_YOUR_WRITES),
    where: 'Python with urllib3 2, after client = hvac.Client(...)',
  },
  hvacPassIndex: {
    where: 'Python, below the code that defines keep_index',
    text: `import types
def get_index():  # The writer passes this value on, after its write.
    return client.session.headers["X-Vault-Index"]
def require_index(index):  # The reader calls this first, with that value.
    if not index:
        raise ValueError("the writer's index is missing")
    keep_index(types.SimpleNamespace(headers={"X-Vault-Index": index}))`,
    tested: 'with hvac 2.4, in two processes',
  },

  rubyRetry: retryInRuby(''),
  rubyRetry20: retryInRuby(', attempts: 20'),

  // The snippet avoids `--retry-all-errors`, which would repeat a wrong password until Vault locks the user or the
  // role.
  curlRetry: {
    where: 'your script; call it in place of curl, with no -w and no body from stdin',
    text: `curl412() (
  for pause in 0 1 2 4 8 ''; do
    reply=$(curl -w '%{http_code}' "$@") && code=0 || code=$?
    case $reply/$pause in *412/?) sleep "$pause" ;; *) break ;; esac
  done
  printf %s "\${reply%???}"; exit "$code"
)`,
    tested: 'with curl, in sh and bash',
  },

  sleep: { where: 'your script, after the login', text: 'sleep 5', tested: 'with curl, in sh' },
}
