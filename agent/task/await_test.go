package task

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

// patience bounds each wait: the machine may be busy.
const patience = 30 * time.Second

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o640); err != nil {
		t.Fatal(err)
	}
}

// TestAwait does something to files again and again, until the task takes note. What was so
// when it began must not do, but for "exists".
func TestAwait(t *testing.T) {
	for name, test := range map[string]struct {
		path, event string
		do          func(dir string, n int) error
		want        string
	}{
		"exists":  {"old.csv", "", nil, "old.csv"},
		"pattern": {"*.csv", "exists", nil, "old.csv"},
		"first":   {"?[1]", "", func(dir string, _ int) error { return os.WriteFile(dir+"/a[1]", nil, 0o600) }, "a[1]"},
		"created": {"*.csv", "created", func(dir string, _ int) error { return os.WriteFile(dir+"/new.csv", nil, 0o600) }, "new.csv"},
		"replaced": {"old.csv", "created", func(dir string, _ int) error { // no look may see the gap
			return errors.Join(os.Remove(dir+"/old.csv"), os.WriteFile(dir+"/old.csv", nil, 0o600))
		}, "old.csv"},
		"renamed": {"old.csv", "created", func(dir string, _ int) error {
			return errors.Join(os.WriteFile(dir+"/x", nil, 0o600), os.Rename(dir+"/x", dir+"/old.csv"))
		}, "old.csv"},
		"changed": {"*.csv", "changed", func(dir string, n int) error { return os.WriteFile(dir+"/old.csv", make([]byte, n), 0o600) }, "old.csv"},
		"deleted": {"old*", "deleted", func(dir string, n int) error {
			if n < 10 { // it may have begun by then
				return nil
			}
			return os.RemoveAll(dir + "/old.csv")
		}, "old.csv"},
		"directory": {"sub/x", "created", func(dir string, _ int) error {
			return errors.Join(os.MkdirAll(dir+"/sub", 0o700), os.WriteFile(dir+"/sub/x", nil, 0o600))
		}, "sub/x"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			write(t, dir+"/old.csv", "old")
			write(t, dir+"/.hidden.csv", "")
			if err := os.Mkdir(dir+"/a.csv", 0o700); err != nil {
				t.Fatal(err)
			}
			var out bytes.Buffer
			done := make(chan error, 1)
			go func() {
				value, err := await(t.Context(), &futago.JobFile{Path: filepath.Join(dir, test.path), Event: test.event}, Env{Stdout: &out})
				if value != 0 && err == nil {
					err = errors.New("its value is not 0")
				}
				done <- err
			}()
			late := time.After(patience)
			for n := 1; ; n++ {
				select {
				case err := <-done:
					if got := strings.TrimSpace(out.String()); err != nil || got != filepath.Join(dir, test.want) {
						t.Errorf("%q, %v", got, err)
					}
					return
				case <-late:
					t.Fatal("it does not notice")
				case <-time.After(20 * time.Millisecond):
				}
				if test.do != nil {
					if err := test.do(dir, n); err != nil {
						t.Fatal(err)
					}
				}
			}
		})
	}
}

func TestAwait_Ends(t *testing.T) {
	dir := t.TempDir()
	write(t, dir+"/old", "")
	value, err := await(t.Context(), &futago.JobFile{Path: dir + "/old", Event: "created", Timeout: futago.Duration(50 * time.Millisecond)}, Env{})
	if value != 1 || err == nil || !strings.Contains(err.Error(), "within 50ms") {
		t.Errorf("%d, %v", value, err)
	}
	ctx, stop := context.WithCancelCause(t.Context())
	why := errors.New("stopped")
	stop(why)
	if value, err = await(ctx, &futago.JobFile{Path: dir + "/none"}, Env{}); value != Failed || !errors.Is(err, why) {
		t.Errorf("%d, %v", value, err)
	}
	if value, err = await(t.Context(), &futago.JobFile{Path: "old"}, Env{}); value != Failed || futago.CodeOf(err) != futago.CodeInvalid {
		t.Errorf("a relative path: %d, %v", value, err)
	}
}

// TestHappened_Settled plays a file that grows for a while.
func TestHappened_Settled(t *testing.T) {
	path := t.TempDir() + "/x"
	f := &futago.JobFile{Settled: futago.Duration(10 * time.Second)}
	now := time.Now()
	var last map[string]*sight
	for _, step := range []struct {
		after time.Duration
		text  string
		want  string
		rest  time.Duration
	}{
		{0, "", "", 10 * time.Second},
		{9 * time.Second, "a", "", 10 * time.Second},
		{6 * time.Second, "a", "", 4 * time.Second},
		{6 * time.Second, "aa", "", 10 * time.Second},
		{10 * time.Second, "aa", "x", 0},
	} {
		now = now.Add(step.after)
		write(t, path, step.text)
		if err := os.Chtimes(path, now, time.Unix(int64(len(step.text)), 0)); err != nil {
			t.Fatal(err)
		}
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		seen := look(last, map[string]fs.FileInfo{"x": info}, nil, now)
		if name, rest := happened(f, last, seen, now); name != step.want || rest != step.rest {
			t.Errorf("with %q after %s: %q, %s", step.text, step.after, name, rest)
		}
		last = seen
	}
}

func TestParse(t *testing.T) {
	for order, want := range map[string]string{
		`{"file":{"path":"/x"}}`:                      "",
		`{"file":{"path":"/x","smell":"good"}}`:       "smell",
		`{"file":{"path":"/x","event":"melted"}}`:     "melted",
		`{"transfer":{"path":"/x","step":"swallow"}}`: "swallow",
		`{"monitor":{"name":"x"}}`:                    "monitor",
		`{}`:                                          "has no action",
		`{"http":{"url":"x"},"file":{"path":1}}`:      "path",
		`{"transfer":{"path":"/x","step":"receive"}}`: "",
	} {
		_, err := Parse([]byte(order))
		if want == "" && err == nil {
			continue
		}
		if futago.CodeOf(err) != futago.CodeIncompatible || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "install the managers' version") {
			t.Errorf("%s: %v", order, err)
		}
	}
}
