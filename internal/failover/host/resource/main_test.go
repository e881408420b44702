package resource

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

func TestMain(m *testing.M) { lab.Main(m, goleak.Find) }

// open makes a resource of a test. Without control groups its processes are told by their
// environment.
func open(t *testing.T, def futago.GroupResource, change func(*Env)) Resource {
	t.Helper()
	e := Env{Group: "test", Host: futago.MemberA, Event: futago.GroupFailover, Dir: t.TempDir()}
	if change != nil {
		change(&e)
	}
	def.Name = strings.NewReplacer("/", "_", "#", "_").Replace(t.Name())
	r, err := New(e, def)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
		defer cancel()
		if err := r.Force(ctx); err != nil {
			t.Errorf("something is left: %v", err)
		}
	})
	return r
}

// cgroups makes a place for control groups, as systemd does for a service.
func cgroups(t *testing.T) string {
	t.Helper()
	tier.Lab(t)
	for _, root := range []string{"/sys/fs/cgroup/unified", "/sys/fs/cgroup"} {
		if _, err := os.Stat(root + "/cgroup.controllers"); err != nil {
			continue
		}
		dir := fmt.Sprintf("%s/futago-resource-%d", root, os.Getpid())
		if err := os.MkdirAll(dir, 0o755); err != nil {
			tier.Lacks(t, "writable control groups: %v", err)
		}
		t.Cleanup(func() {
			groups, err := filepath.Glob(dir + "/group*")
			for _, g := range groups {
				err = errors.Join(err, os.Remove(g))
			}
			if err := errors.Join(err, os.Remove(dir)); err != nil {
				t.Error(err)
			}
		})
		return dir + "/group"
	}
	tier.Lacks(t, "control groups of version 2")
	return ""
}

func patient(t *testing.T, d time.Duration) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

func wantError(t *testing.T, err error, code futago.Code, parts ...string) {
	t.Helper()
	if futago.CodeOf(err) != code {
		t.Errorf("want an error with code %s, got: %v", code, err)
	}
	for _, p := range parts {
		if err != nil && !strings.Contains(err.Error(), p) {
			t.Errorf("want %q in: %v", p, err)
		}
	}
}

func until(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for end := time.Now().Add(30 * time.Second); !ok(); time.Sleep(2 * time.Millisecond) {
		if time.Now().After(end) {
			tier.Missedf(t, "never: %s", what)
		}
	}
}
