package address

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
)

// program writes a shell script that runs with $dir set.
func program(t *testing.T, body string) (path, dir string) {
	t.Helper()
	dir = t.TempDir()
	path = filepath.Join(dir, "program")
	if err := os.WriteFile(path, []byte("#!/bin/sh\ndir="+dir+"\n"+body+"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	return path, dir
}

func TestHooks_Arguments(t *testing.T) {
	path, dir := program(t, `echo "$#:$*" >>$dir/calls`)
	calls := func(h Hooks) []string {
		t.Helper()
		if err := h.RunTake(t.Context()); err != nil {
			t.Fatal(err)
		}
		b, err := os.ReadFile(filepath.Join(dir, "calls"))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.Remove(filepath.Join(dir, "calls")); err != nil {
			t.Fatal(err)
		}
		return slices.Sorted(strings.FieldsSeq(string(b)))
	}
	if got := calls(Hooks{Take: path, Addresses: floating}); !slices.Equal(got, []string{"1:10.77.0.100", "1:fd77::100"}) {
		t.Errorf("with addresses: %q", got)
	}
	if got := calls(Hooks{Take: path}); !slices.Equal(got, []string{"0:"}) {
		t.Errorf("without addresses: %q", got)
	}
	if err := (Hooks{Take: path}).RunCheck(t.Context()); err != nil {
		t.Errorf("a program that is not set: %v", err)
	}
}

func TestHooks_Fails(t *testing.T) {
	path, _ := program(t, "echo the token has expired >&2; exit 3")
	wantError(t, Hooks{Release: path}.RunRelease(t.Context()), futago.CodeUnavailable, path, "exit status 3", "the token has expired")
	wantError(t, Hooks{Check: path + "x"}.RunCheck(t.Context()), futago.CodeUnavailable, "no such file")
}

// A program that hangs is killed with its children.
func TestHooks_Hangs(t *testing.T) {
	path, dir := program(t, `sleep 300 & echo $! >$dir/pid; echo waiting for the cloud; wait`)
	err := Hooks{Take: path, Timeout: 500 * time.Millisecond}.RunTake(t.Context())
	wantError(t, err, futago.CodeUnavailable, "was killed", "waiting for the cloud")
	b, err := os.ReadFile(filepath.Join(dir, "pid"))
	if err != nil {
		t.Fatal(err)
	}
	pid, err := strconv.Atoi(strings.TrimSpace(string(b)))
	if err != nil {
		t.Fatal(err)
	}
	until(t, "the child is gone", func() bool {
		state, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "stat"))
		return err != nil || strings.Contains(string(state), ") Z") || unix.Kill(pid, 0) != nil
	})
}

// Status 0 is success, also when something goes on in the background.
func TestHooks_LeavesSomething(t *testing.T) {
	path, _ := program(t, "sleep 3 & exit 0")
	if err := (Hooks{Take: path}).RunTake(t.Context()); err != nil {
		t.Error(err)
	}
}
