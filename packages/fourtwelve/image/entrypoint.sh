# The first process of the container. Without a command, or with Vault's command `server -dev`, it serves a cluster with
# $FOURTWELVE_OPTIONS.

# Options such as lag=* must not be expanded to file names.
set -f

fail() {
  printf '%s\n' "fourtwelve: $1" "hint: $2" >&2
  exit 4
}

# Sets $token, $address and $kv_option from the flags of `server -dev`. As in Vault, a flag has one or two dashes, and
# its value follows an equals sign or a space.
read_dev_flags() {
  is_dev=
  while [ $# -gt 0 ]; do
    case $1 in
      --*) flag=${1#-} ;;
      *) flag=$1 ;;
    esac
    shift
    case $flag in
      -dev-root-token-id | -dev-listen-address | -log-level)
        [ $# -gt 0 ] || fail "server: $flag has no value" "write $flag=VALUE"
        flag=$flag=$1
        shift
        ;;
    esac
    case $flag in
      -dev | -dev=true) is_dev=yes ;;
      -dev-kv-v1 | -dev-kv-v1=true) is_dev=yes kv_option=--kv-v1 ;;
      -dev-kv-v1=false) kv_option= ;;
      -dev-root-token-id=*) token=${flag#*=} ;;
      -dev-listen-address=*) address=${flag#*=} ;;
      # These flags change nothing that a client can see.
      -dev-no-store-token | -dev-no-store-token=* | -log-level=*) ;;
      -config | -config=*)
        fail "server: \"$flag\" is not supported" 'use the command `serve --uninitialized --config FILE`; for a dev server, put `--config FILE` into FOURTWELVE_OPTIONS' ;;
      *) fail "server: \"$flag\" is not supported" 'remove it, and put options of `fourtwelve serve` into FOURTWELVE_OPTIONS' ;;
    esac
  done
  [ -n "$is_dev" ] || fail 'server: the image can replace only a dev server' 'add -dev, or use the command `serve --uninitialized`'
}

# Sets $listen_options from an address such as 0.0.0.0:8200, :8200 or [::]:8200.
read_address() {
  host=${1%:*}
  case $host/${1##*:} in
    "$1"/* | */ | */*[!0-9]*)
      fail "the dev listen address \"$1\" is not HOST:PORT" 'use an address such as 0.0.0.0:8200' ;;
  esac
  host=${host#\[}
  host=${host%\]}
  listen_options="--host ${host:-0.0.0.0} --port ${1##*:}"
}

# A dev server's token replaces that of the Dockerfile. A --root-token that the user has chosen stays.
drop_default_token() {
  [ "$options" != '--root-token=root --lag 300ms --balancer perfstandbyok' ] || options=${options#* }
}

options=$FOURTWELVE_OPTIONS
[ -z "$VAULT_DEV_ROOT_TOKEN_ID$BAO_DEV_ROOT_TOKEN_ID" ] || drop_default_token

program=fourtwelve token= address= kv_option= listen_options=
case "$1 $2" in
  'vault server' | 'bao server') shift ;;
esac
[ $# = 0 ] && set -- serve $options
case $1 in
  -h | --help | -V | --version) ;;
  -*) set -- serve "$@" ;;
  vault | bao)
    program=$1
    shift
    ;;
  server)
    shift
    read_dev_flags "$@"
    [ -z "$token" ] || drop_default_token
    set -- serve $options $kv_option ${token:+"--root-token=$token"}
    ;;
esac
if [ "$program $1" = 'fourtwelve serve' ]; then
  shift
  case " $*" in
    *' --host'* | *' --port'*) ;;
    *) address=${address:-${VAULT_DEV_LISTEN_ADDRESS:-$BAO_DEV_LISTEN_ADDRESS}} ;;
  esac
  [ -z "$address" ] || read_address "$address"
  # With the ready file of a killed container, the health check would pass too early.
  rm -f "$FOURTWELVE_READY_FILE"
  # This variable makes `serve` also print the lines with which a dev server announces that it is ready.
  export FOURTWELVE_IN_IMAGE=1
  set -- --one-port --ready-file "$FOURTWELVE_READY_FILE" "$@" $listen_options
  # `serve` would warn of a repeated flag.
  case " $*" in
    *' --host'*) set -- serve "$@" ;;
    *) set -- serve --host 0.0.0.0 "$@" ;;
  esac
fi

# No exec: Linux gives the first process only the signals that it listens for, and a command that computes does not.
trap 'was_signaled=yes; kill -TERM "$!" 2>/dev/null || exit 143' TERM INT HUP
# A command in the background would get an empty standard input.
exec 3<&0
"$program" "$@" <&3 3<&- &
# A signal ends the wait before the command has ended.
while was_signaled=; wait "$!"; code=$?; [ -n "$was_signaled" ]; do :; done
exit "$code"
