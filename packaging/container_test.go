package packaging

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
)

// podmanPrelude runs containers in the network of the lab's host, with a store of their own.
const podmanPrelude = `
	[ ! -e /sys/fs/cgroup/unified ] || mount -t cgroup2 none /sys/fs/cgroup # crun refuses the hybrid layout
	store=$(realpath "$STORE")
	podman() { command podman --root "$store/root" --runroot "$store/run" --tmpdir "$store/tmp" --storage-driver vfs --cgroup-manager cgroupfs --events-backend none "$@"; }
	trap 'podman rm --all --force --time 20' EXIT
	run() { podman run --cgroups disabled --ulimit nofile=4096:4096 --ulimit nproc=4096:4096 --network host --log-driver k8s-file "$@"; }
	image=$(podman load -q -i image.tar | cut -d' ' -f3)
	whoami() { curl -fsS --noproxy '*' --cacert ca.crt -u "admin:$1" "https://$ADDRESS:7700/api/v1/whoami"; }
`

const firstContainer = `
	says 'needs a password' run --rm -v data:/data -e FUTAGO_NAME=plant1 $image
	mkdir foreign && says 'cannot write to the volume' run --rm -v "$PWD/foreign:/data" $image
	printf '\xef\xbb\xbfa long password\r\n' >secret && chmod 644 secret
	run -d --name m -v data:/data -v "$PWD/secret:/run/secrets/pw:ro" -e FUTAGO_NAME=plant1 -e FUTAGO_HOST=$ADDRESS -e FUTAGO_ADMIN_PASSWORD_FILE=/run/secrets/pw $image
	await podman healthcheck run m
	podman cp m:/data/manager/pki/ca.crt ca.crt
	await whoami 'a long password'
	test "$(ps -o uid= -p "$(podman inspect -f '{{.State.Pid}}' m)")" -eq 65532
	podman exec m futago monitor add web-site self --url "https://$ADDRESS:7700/healthz" --set insecure=true
	await says 'self +- +ok' podman exec m futago monitor status web-page
	logger -n 127.0.0.1 -P 5514 -d 'before the move'
	await says 'before the move' podman exec m futago events
	says 'No alerts' podman exec m futago alerts
	test -z "$(set +x; podman logs m 2>&1 >/dev/null)"
	says "console is at https://$ADDRESS:7700/" podman logs m
	podman stop -t 30 m
	test "$(podman inspect -f '{{.State.ExitCode}}' m)" = 0
`

const movedContainer = `
	run -d --name m -v data:/data -e FUTAGO_HOST=$ADDRESS -e FUTAGO_ADMIN_PASSWORD='another password' $image
	await whoami 'a long password'
	not whoami 'another password'
	await says "console is at https://$ADDRESS:7700/" podman logs m
	says 'before the move' podman exec m futago events

	podman cp secret m:/tmp/passphrase
	podman exec m futago backup /tmp/plant1.tar.gz --passphrase-file /tmp/passphrase
	podman cp m:/tmp/plant1.tar.gz . && chmod 644 plant1.tar.gz
	podman rm --force --time 30 m
	run --rm -v restored:/data -v "$PWD/plant1.tar.gz:/backup:ro" -v "$PWD/secret:/passphrase:ro" $image container restore /backup --passphrase-file /passphrase --yes
	run -d --name m -v restored:/data -e FUTAGO_HOST=$ADDRESS $image
	await whoami 'a long password'
	says 'before the move' podman exec m futago events

	run -d --name w -v witness:/data $image container witness
	await podman healthcheck run w
	invitation=$(podman exec w futago witness invite --cluster other --url "https://$ADDRESS:7702")
	"$MANAGER" init --config other.toml --dir "$PWD/other" --name other --cluster "$ADDRESS:7801" --witness "$invitation"
`

// upgradedContainer fills a volume with the last release, which it mounts over the image's program.
const upgradedContainer = `
	podman volume create old
	volume=$(podman volume inspect -f '{{.Mountpoint}}' old)
	old() { run -v old:/data -v "$RELEASE:/usr/bin/futago:ro" "$@"; }
	install -d -o 65532 -m 700 "$volume"/{etc,manager}
	install -o 65532 "$(podman volume inspect -f '{{.Mountpoint}}' data)/etc/futago.toml" "$volume/etc"
	old --rm $image init --single --name plant1 --cluster 127.0.0.1:7701 --address "$ADDRESS:7700"
	old -d --name m $image controller
	inside() { podman exec -i m futago "$@"; }
	await says 'cluster version 8' inside status -v
	await inside monitor add web-site self --url "https://$ADDRESS:7700/healthz" --set insecure=true
	inside user add admin --role admin <<<'a long password'
	inside channel set - <<<'{name: chat, webhook: {url: "http://127.0.0.1:9/s3cret"}}'
	logger -n 127.0.0.1 -P 5514 -d 'before the upgrade'
	await says 'before the upgrade' inside events
	podman cp m:/data/manager/pki/ca.crt ca.crt
	stored() { inside channel show chat; inside monitor uses self -o json; }
	stored >before
	says 'version: "3"' inside monitor show web-page
	podman rm --force --time 30 m

	run -d --name m -v old:/data $image
	await podman healthcheck run m
	await says 'cluster version (9|[1-9][0-9])' inside status -v
	whoami 'a long password'
	await says 'version: "([4-9]|[1-9][0-9])"' inside monitor show web-page # the upgrade renews its template
	stored | diff before -
	says 'before the upgrade' inside events
	says unchanged inside channel set - <<<'{name: chat, webhook: {url: "http://127.0.0.1:9/s3cret"}}'
	await says 'self +- +ok' inside monitor status web-page
	podman stop -t 30 m
	run --rm -v old:/data $image verify
`

// lastRelease returns the program of release 0.8.0. FUTAGO_RELEASE_BIN replaces the build.
func lastRelease(t *testing.T) string {
	t.Helper()
	program := filepath.Join(t.TempDir(), "futago")
	shell(t, `[ -z "${FUTAGO_RELEASE_BIN:-}" ] || exec install "$FUTAGO_RELEASE_BIN" "$OUT"
		# The upgrade test builds from this path, so Go's build cache applies.
		source=${XDG_CACHE_HOME:-$HOME/.cache}/futago-6e1e58e4
		[ -d "$source" ] || { source=$OUT.source && mkdir "$source" && git archive 6e1e58e4 | tar -x -C "$source"; }
		CGO_ENABLED=0 go build -C "$source" -buildvcs=false -pgo=off -o "$OUT" ./cmd/futago`, "OUT="+program)
	return program
}

// TestContainer runs a single host, moves its volume to another address, restores its backup, runs a witness,
// and upgrades the volume of the last release.
func TestContainer(t *testing.T) {
	needContainers(t)
	if _, err := exec.LookPath("podman"); err != nil {
		t.Skipf("%v; integration/deps.sh installs it", err)
	}
	l, binary, store := lab.New(t, lab.Config{Hosts: []string{"first", "second"}}), rig.Binary(t), t.TempDir()
	shell(t, `packaging/container.sh "$PROGRAM" "$(go env GOARCH)" "$DIR/image.tar"`, "PROGRAM="+binary, "DIR="+l.Dir())
	release := lastRelease(t)
	for _, step := range [][2]string{{"first", firstContainer}, {"second", movedContainer}, {"first", upgradedContainer}} {
		out, err := l.Host(step[0]).Run(t.Context(), lab.Proc{
			Path: "unshare", Args: []string{"--mount", "bash", "-euo", "pipefail", "-c", prelude + podmanPrelude + step[1]},
			Env: []string{"MANAGER=" + binary, "RELEASE=" + release, "STORE=" + store, "ADDRESS=" + l.Addr(step[0]).String()},
		})
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
}
