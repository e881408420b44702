package runs

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"testing"
)

func TestFinished_BoundedAndDurable(t *testing.T) {
	dir := t.TempDir()
	var old []byte
	for i := range 2*finishedRuns - 2 {
		old = append(old, digest(strconv.Itoa(i))...)
	}
	old = append(old, "torn"...)
	var f, again finished
	if err := errors.Join(os.WriteFile(filepath.Join(dir, finishedFile), old, 0o600), f.load(dir), f.add("x"), f.add("y"), f.add("z"), again.load(dir)); err != nil {
		t.Fatal(err)
	}
	for run, want := range map[string]bool{"x": true, "y": true, "z": true, strconv.Itoa(finishedRuns + 1): true, "0": false, "new": false} {
		if again.has(run) != want {
			t.Errorf("has(%q) is not %t", run, want)
		}
	}
}
