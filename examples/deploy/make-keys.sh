#!/bin/sh
# Creates the folder `keys` in the working directory: make-keys.sh [PATH_OF_CZMQ_REMOTE]
set -eu

remote=${1:-czmq-remote}
"$remote" --version > /dev/null

mkdir -m 700 keys keys/secret
mkdir -m 755 keys/public keys/stock-clients keys/engines-clients

for name in names stock gateway engines admin; do
  "$remote" keygen "keys/secret/$name" --meta "name=$name" > /dev/null
  install -m 644 "keys/secret/$name" keys/public
  rm "keys/secret/$name"
done

# A service accepts its own key for health checks. Every client of the engines can run code on their host.
cp -p keys/public/gateway keys/public/admin keys/public/stock keys/stock-clients
cp -p keys/public/admin keys/public/engines keys/engines-clients

umask 077
node -p 'JSON.stringify({ httpKey: crypto.randomBytes(24).toString("hex") })' > keys/secret/gateway.json
