#!/bin/sh
# OpenTofu with Vault's provider: applies main.tf with an empty state. CLIENT_LINES is shell code to run first.
set -eu
eval "${CLIENT_LINES:-}"
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
trap 'exit 1' TERM
cp "$(dirname "$0")/main.tf" "$folder"
cd "$folder"
# conda-forge puts the provider next to the folder of the command.
tofu init -plugin-dir="$(dirname "$(readlink -f "$(command -v tofu)")")/../plugins" >/dev/null
tofu apply -auto-approve -no-color
