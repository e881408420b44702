package logtail

import (
	"bufio"
	"context"
	"encoding/binary"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/unitgraph"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/test/tier"
)

// startJournal runs a journald of its own, and has journalctl and logger use it. It returns a function that runs a script.
func startJournal(t *testing.T) (run func(script string)) {
	tier.Lab(t)
	dir := t.TempDir()
	daemon := exec.CommandContext(t.Context(), "unshare", "--mount", "sh", "-ec", `
		mount -t tmpfs tmpfs /run; mount -t tmpfs tmpfs /var/log; mount -t tmpfs tmpfs /etc
		echo 0123456789abcdef0123456789abcdef >/etc/machine-id
		mkdir /etc/systemd; printf '[Journal]\nReadKMsg=no\nAudit=\nRateLimitBurst=0\n' >/etc/systemd/journald.conf
		exec /lib/systemd/systemd-journald`)
	if err := daemon.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = daemon.Wait() }) // it is killed
	enter := fmt.Sprintf("exec nsenter --mount --target %d ", daemon.Process.Pid)
	if err := os.WriteFile(filepath.Join(dir, "journalctl"), []byte("#!/bin/sh\n"+enter+`/usr/bin/journalctl "$@"`), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	monitoringtest.Await(t, "ready", func() string {
		comm, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", daemon.Process.Pid))
		if _, err := journalEnd(t.Context()); err == nil && strings.HasPrefix(string(comm), "systemd-journal") {
			return "ready"
		}
		return ""
	})
	return func(script string) {
		t.Helper()
		out, err := exec.CommandContext(t.Context(), "sh", "-c", enter+`bash -ec "$0; /usr/bin/journalctl --sync"`, script).CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v: %s", script, err, out)
		}
	}
}

func TestJournal(t *testing.T) {
	run := startJournal(t)
	log, parts := &monitoring.Log{Journal: &monitoring.Journal{Priority: "err"}, Ignore: "harmless"}, Parts{}
	var state State
	// expect reads as a new agent would, from the replicated position if there is one.
	expect := func(rotated bool, want ...string) {
		t.Helper()
		var got []string
		gap := false
		for more := true; more; {
			b, err := New(log).Read(t.Context(), state, time.Now())
			if err != nil {
				t.Fatal(err)
			}
			for _, line := range b.Lines {
				got = append(got, fmt.Sprintf("%s %s %.20s %v", line.File, line.Severity, line.Text, line.Truncated))
			}
			changes, _ := parts.Changes(&b)
			parts.Apply(changes)
			state, _ = parts.Inherit()
			more, gap = b.More, gap || b.Rotated
		}
		if !slices.Equal(got, want) || gap != rotated {
			t.Fatalf("got %q and the gap %v, want %q and %v", got, gap, want, rotated)
		}
	}
	const send = `send() { printf 'PRIORITY=%s\nSYSLOG_IDENTIFIER=app\nMESSAGE=%s\n' "$1" "$2" | logger --journald; }; `
	run(send + "send 3 old")
	expect(false)
	run(send + "send 6 routine")
	expect(false)
	run(send + "send 3 first; send 3 harmless; send 2 $(printf 'x%.0s' {1..40000}); send 6 routine")
	expect(false, "app err first false", "app crit xxxxxxxxxxxxxxxxxxxx true")
	expect(false)

	var many []string
	for i := range 2 * maxRecords {
		many = append(many, fmt.Sprintf("app err %d false", i))
	}
	run(fmt.Sprintf("/usr/bin/journalctl --rotate; seq 0 %d | systemd-cat -t app -p err; sleep 0.5", len(many)-1))
	expect(false, many...)

	run(send + "send 3 lost; /usr/bin/journalctl --rotate; sleep 0.1; /usr/bin/journalctl --vacuum-time=1us; send 3 kept")
	expect(true, "app err kept false")
	expect(false)
}

func TestJournal_Units(t *testing.T) {
	startJournal(t)
	pattern := New(&monitoring.Log{Journal: &monitoring.Journal{Unit: "backup-*"}, FromStart: true})
	if b, err := pattern.Read(t.Context(), State{}, time.Now()); err != nil || b.Files != 1 || len(b.Lines) > 0 {
		t.Errorf("a pattern without records gives %+v, %v", b, err)
	}
	alias := New(&monitoring.Log{Journal: &monitoring.Journal{Unit: "db"}})
	alias.show = func(_ context.Context, names ...string) ([]unitgraph.Unit, error) {
		if names[0] == "db" {
			return []unitgraph.Unit{{"Id": "postgresql.service", "ConsistsOf": "postgresql@15.service"}}, nil
		}
		return []unitgraph.Unit{{"Id": names[0]}}, nil
	}
	_, err := alias.Read(t.Context(), State{}, time.Now())
	if filter := strings.Join(alias.journalFilter(), " "); err != nil || !strings.HasSuffix(filter, "--unit=postgresql.service --unit=postgresql@15.service") {
		t.Errorf("got %s, %v", filter, err)
	}
}

func TestReadEntry_BinaryField(t *testing.T) {
	text := "__CURSOR=c\nMESSAGE\n" + string(binary.LittleEndian.AppendUint64(nil, 4)) + "a\n\nb\nPRIORITY=3\n\n__CURSOR=cut"
	in := bufio.NewReader(strings.NewReader(text))
	if e, err := readEntry(in); err != nil || e["MESSAGE"] != "a\n\nb" || e["PRIORITY"] != "3" {
		t.Errorf("got %q, %v", e, err)
	}
	if e, err := readEntry(in); err == nil {
		t.Errorf("half a record is taken for %q", e)
	}
}

func FuzzReadEntry(f *testing.F) {
	f.Add("__CURSOR=s=1;i=2\nMESSAGE\n\x01\x00\x00\x00\x00\x00\x00\x00a\n\n")
	f.Fuzz(func(t *testing.T, text string) {
		e, _ := readEntry(bufio.NewReaderSize(strings.NewReader(text), maxField))
		if len(e["MESSAGE"]) > maxField {
			t.Errorf("a message has %d bytes", len(e["MESSAGE"]))
		}
	})
}
