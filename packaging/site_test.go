package packaging

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/test/tier"
)

// site is a cluster with further hosts, on which scripts run.
type site struct {
	*rig.Rig
	t      testing.TB
	source string
	env    []string
}

// prelude precedes each script. m is the command line of a manager.
const prelude = `
	m() { "$MANAGER" --dir "$DATA_A" "$@"; }
	not() { if "$@"; then exit 1; fi; }
	says() { local out; out=$("${@:2}" 2>&1) || true; grep -Eq -- "$1" <<<"$out" || { echo "$out"; return 1; }; }
	await() { local end=$((SECONDS + 120)); until (set +x; "$@") >/dev/null 2>&1; do [ $SECONDS -lt $end ] || { "$@"; return; }; sleep 0.3; done; }
	serve() { for data in "$DATA_A" "$DATA_B"; do install -D -m 644 "$1" "$data/agents/$2"; done; }
	# Linux's PowerShell starts the Windows programs through functions that are named like them.
	powershell() {
		local name code=
		for name in futago futago-new; do code+="function $C/Futago/$name.exe { wine C:/Futago/$name.exe @args }; "; done
		ProgramFiles=$C POWERSHELL_TELEMETRY_OPTOUT=1 "$FUTAGO_TEST_PWSH" -NoProfile -Command "$code $1"
	}
	set -x
`

func newSite(t testing.TB, hosts ...string) *site {
	t.Helper()
	tier.Lab(t)
	binary := rig.Binary(t)
	r := rig.New(t, rig.Options{Binary: binary, Settings: rig.Settings(nil), Heartbeat: 1500 * time.Millisecond, Lab: lab.Config{Hosts: append([]string{"a", "b", "w"}, hosts...)}})
	source, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	return &site{r, t, source, []string{"MANAGER=" + binary, "DATA_A=" + r.Path("a"), "DATA_B=" + r.Path("b"), "SOURCE=" + source}}
}

// on runs a script in the lab's directory, with a host's name and network.
func (s *site) on(host, script string) {
	s.t.Helper()
	began := time.Now()
	out, err := s.Lab.Host(host).Run(s.t.Context(), lab.Proc{
		Path: "unshare", Args: []string{"--uts", "bash", "-euo", "pipefail", "-c", "hostname " + host + prelude + script},
		Env: slices.Concat(s.env, []string{"ADDRESS=" + s.Lab.Addr(host).String()}),
	})
	if err != nil {
		s.t.Fatalf("%v\n%s", err, out)
	}
	s.t.Logf("%s, %.1f s\n%s", host, time.Since(began).Seconds(), out)
}

// startWine makes a host a Windows system, whose drive is $C. The current agent is new.exe.
func (s *site) startWine(host string) {
	s.t.Helper()
	if _, err := exec.LookPath("wine"); err != nil {
		s.t.Skipf("%v; integration/deps.sh installs it", err)
	}
	prefix := s.t.TempDir()
	s.env = append(s.env, "WINEPREFIX="+prefix, "C="+prefix+"/drive_c", "WINEDEBUG=-all", "WINEDLLOVERRIDES=mscoree,mshtml,winemenubuilder.exe=;wevtutil.exe=n", "LC_ALL=C.UTF-8")
	s.t.Cleanup(func() {
		stop := exec.CommandContext(context.WithoutCancel(s.t.Context()), "sh", "-c", "wineserver -k; wineserver -w")
		stop.Env = append(os.Environ(), s.env...)
		_ = stop.Run() // it may not have started
	})
	shell(s.t, `CGO_ENABLED=0 GOOS=windows go build -o "$OUT" ./cmd/futago-agent`, "OUT="+s.Scratch("new.exe"))
	s.on(host, `
		setsid wineserver -p
		setsid -w wineboot --init >wine.log 2>&1
		# Go's runtime needs this function, which Wine 8 lacks.
		printf 'LIBRARY bcryptprimitives.dll\nEXPORTS\nProcessPrng = advapi32.SystemFunction036\n' >random.def
		x86_64-w64-mingw32-as -o empty.o </dev/null
		x86_64-w64-mingw32-ld --shared -e 0 -o "$C/windows/system32/bcryptprimitives.dll" empty.o random.def
		# A busy machine needs more than Wine's 10 s to start a service. Services work from the second boot.
		wine reg add 'HKLM\System\CurrentControlSet\Control' /v ServicesPipeTimeout /d 60000 /f
		wineserver -k && wineserver -w
		setsid wineserver -p
		setsid -w wineboot >>wine.log 2>&1
	`)
}
