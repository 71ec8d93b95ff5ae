#!/bin/sh
# The command `vault` or `bao`, which the first argument names: runs CLIENT_TASK. CLIENT_LINES is shell code to run first.
set -eu
cli=$1
export VAULT_TOKEN
eval "${CLIENT_LINES:-}"

# The kv commands would ask for the mount first.
expect_color() {
  secret=$("$cli" read -format=json "secret/data/$1")
  echo "$secret" | grep -q "\"color\": \"$2\""
}

VAULT_TOKEN=$("$cli" write -field=token auth/userpass/login/alice password=wonderland)
expect_color given blue
echo '{"data": {"color": "green"}}' | "$cli" write secret/data/app - >/dev/null
expect_color app green
[ "$CLIENT_TASK" = everyday ] || exit 0

"$cli" kv put secret/app color=red
[ "$("$cli" kv get -field=color secret/app)" = red ]
"$cli" kv list secret | grep -q given
VAULT_TOKEN=$("$cli" token create -policy=app -field=token)
"$cli" token lookup
"$cli" token renew
"$cli" token revoke -self
