package verdict

import (
	"os"
	"path/filepath"
	"testing"
)

func TestTwoCommands(t *testing.T) {
	path := filepath.Join(t.TempDir(), "verdict")
	t.Setenv(Variable, path)
	want := func(state State) {
		t.Helper()
		if got := Read(path); got != state {
			t.Fatalf("got %q, want %q", got, state)
		}
	}
	Claim().Set(Passed) // outside a group
	want("")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	samba, nfs := Claim(), Claim()
	samba.Set(Passed)
	want(Checking)
	nfs.Release()
	want(Failed)
	nfs = Claim()
	nfs.Set(Passed)
	want(Passed)
	samba.Set(Failing)
	want(Failing)
	nfs.Set(Paused)
	want(Failing)
	samba.Set(Passed)
	want(Paused)
	nfs.Set(Passed)
	samba.Release()
	want(Exited)
	nfs.Release()
	want(Exited)
}
