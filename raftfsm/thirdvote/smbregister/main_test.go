package smbregister

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/futago/futago/integration/samba"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/register/registertest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// serve runs a Samba server for one test.
func serve(t testing.TB, o samba.Options) *samba.Server {
	t.Helper()
	tier.Lab(t)
	if err := samba.Missing(); err != nil {
		t.Skip(err)
	}
	o.Dir = t.TempDir()
	s, err := samba.New(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	start(t, s)
	t.Cleanup(func() {
		if err := s.Kill(); err != nil {
			t.Error(err)
		}
		if t.Failed() {
			t.Log(s.Log())
		}
	})
	return s
}

func start(t testing.TB, s *samba.Server) {
	t.Helper()
	if err := s.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// at is the register in a directory of the server's share, reached through host.
func at(host, dir string) Options {
	return Options{Address: Address{User: samba.User, Host: host, Share: samba.Share, Dir: dir}, Password: samba.Password}
}

func open(t testing.TB, o Options) *Register {
	t.Helper()
	if o.Timeout == 0 {
		o.Timeout = 10 * time.Second // the machine may be busy
	}
	r, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	})
	return r
}

// created is a register with a first record.
func created(t testing.TB, s *samba.Server, dir string) (*Register, register.Record) {
	t.Helper()
	r := open(t, at(s.Addr.String(), dir))
	rec, err := r.Create(t.Context(), registertest.First())
	if err != nil {
		t.Fatal(err)
	}
	return r, rec
}

// names of what lies in a register's directory.
func names(t testing.TB, s *samba.Server, dir string) []string {
	t.Helper()
	entries, err := os.ReadDir(filepath.Join(s.Files, dir))
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}

func TestRegister_Conforms(t *testing.T) {
	s := serve(t, samba.Options{})
	n := 0
	registertest.Conform(t, func(*testing.T) registertest.Opener {
		n++
		dir := fmt.Sprintf("registers/c%d", n)
		return func(tb testing.TB) register.Register { return open(tb, at(s.Addr.String(), dir)) }
	})
}
