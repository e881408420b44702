package shim

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/futago/futago/agent/journal"
	"github.com/futago/futago/internal/futago"
)

// A stop that comes while the user is looked up is in time.
func TestHold_StoppedBefore(t *testing.T) {
	j, err := journal.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer j.Close()
	run, err := j.Add(journal.Order{Run: futago.RunOrder{Run: "r", Command: "true"}})
	if err != nil {
		t.Fatal(err)
	}
	asked := make(chan struct{}, 1)
	asked <- struct{}{}
	if res := (&holder{run: run}).hold(asked); res.End != futago.RunNotStarted || !strings.Contains(res.Detail, "stopped before it started") {
		t.Errorf("%+v", res)
	}
}

// A login shell is told by its name, which starts with a dash (login(1)): not every one knows
// -l, and some know it only alone.
func TestUser_LoginShell(t *testing.T) {
	shell := filepath.Join(t.TempDir(), "picky")
	if err := os.WriteFile(shell, []byte("#!/bin/sh\n[ \"$1\" = -c ] && eval \"$2\"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	for login, line := range map[string]string{shell: "echo yes", "/bin/bash": "shopt -q login_shell && echo yes"} {
		out, err := (&user{login: login}).shell(line, true).Output()
		if string(out) != "yes\n" {
			t.Errorf("%s: %q, %v", login, out, err)
		}
	}
}

func TestOwnUserIsWhatGetentFinds(t *testing.T) {
	want, wantErr := look("getent", "passwd", strconv.Itoa(os.Geteuid()))
	if got, err := passwdLine(""); got != want || (err == nil) != (wantErr == nil) {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestLineOfUID(t *testing.T) {
	const root, app = "root:x:0:10::/root:/bin/bash", "app:x:10:0::/srv/app:"
	passwd := "#old:x:0:0::/:/bin/sh\n+nis:x:7:7::/:/bin/sh\n\nshort:x:0\n" + root + "\ntoor:x:0:0::/:/bin/sh\n" + app
	for uid, want := range map[string]string{"0": root, "10": app, "1": "", "7": ""} {
		if got := lineOfUID(passwd, uid); got != want {
			t.Errorf("%s: got %q, want %q", uid, got, want)
		}
	}
}
