#!/bin/bash
# Lints the demo's OpenAPI document with Redocly, generates a TypeScript client from it,
# and drives the demo through manager b. Then a generated Go client uses both managers. Needs Node.js 26, npm and bin/futago.
set -euo pipefail
cd "$(dirname "$0")/.."
futago=$PWD/bin/futago
mkdir -p build/openapi && cp integration/testdata/apiclient/* build/openapi && cd build/openapi
npm install --silent --ignore-scripts --no-audit
export PATH=$PWD/node_modules/.bin:$PATH REDOCLY_TELEMETRY=off REDOCLY_SUPPRESS_UPDATE_NOTICE=true

data=$(mktemp -d) net=127.$((RANDOM % 250 + 1)).$((RANDOM % 250))
"$futago" demo --small --data "$data/d" --net "$net" >"$data/log" 2>&1 &
demo=$!
trap 'kill $demo; wait; rm -rf "$data"' EXIT
for _ in {1..300}; do
	grep -qs Ctrl-C "$data/log" && break
	sleep 0.2
done
TOKEN=$("$futago" token create client --role admin --dir "$data/d/b") || { cat "$data/log" && exit 1; }
export TOKEN API=https://$net.12:7700 NODE_EXTRA_CA_CERTS=$data/d/b/pki/ca.crt

curl --fail --silent --show-error --noproxy '*' --cacert "$NODE_EXTRA_CA_CERTS" -O "$API/openapi.json"
redocly lint --format summary openapi.json
openapi-typescript openapi.json -o api.d.ts
tsc --strict --skipLibCheck --module nodenext --target es2022 demo.ts
timeout 120 node demo.js

mkdir -p goclient/api && cp ../../integration/testdata/goclient/main.go goclient && cd goclient
[ -e go.mod ] || go mod init goclient
go run github.com/oapi-codegen/oapi-codegen/v2/cmd/oapi-codegen@v2.9.0 -generate types,client -package api -o api/api.go ../openapi.json
go mod tidy
go build -o goclient .
SSL_CERT_FILE=$NODE_EXTRA_CA_CERTS NO_PROXY='*' ./goclient "https://$net.11:7700" "$API"
