package integration_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
)

// A copy of a manager's virtual machine is started beside the original, on a host with
// another address. It must not vote, lead or answer for the floating addresses.
func TestFault_CopyOfAHost(t *testing.T) {
	t.Parallel()
	s := newSite(t, rig.Options{Floating: floating})
	for _, of := range []string{peer(s.leads()), s.leads()} {
		s.kill(of)
		for _, socket := range []string{"api.sock", "controller.sock"} { // they cannot be copied
			if err := os.Remove(filepath.Join(s.Path(of), socket)); err != nil && !errors.Is(err, os.ErrNotExist) {
				t.Fatal(err)
			}
		}
		dir := filepath.Join(s.Lab.Dir(), "copy-of-"+of)
		s.must(os.CopyFS(dir, os.DirFS(s.Path(of))))
		s.start(of)
		s.AwaitFull(30 * time.Second)
		config, err := os.ReadFile(filepath.Join(s.Lab.Dir(), of+".toml"))
		s.must(err)
		s.must(os.WriteFile(dir+".toml", []byte(strings.ReplaceAll(string(config), s.Path(of), dir)), 0o600))

		leader := s.leads()
		term := s.term(leader)
		w := watchAddresses(s.Rig)
		double, err := s.Lab.Host("d1").Start(context.WithoutCancel(t.Context()), lab.Proc{
			Name: "copy", Path: rig.Binary(t), Args: []string{"controller", "--config", dir + ".toml"},
		})
		s.must(err)
		s.Await(20*time.Second, "the copy of "+of+" says what it is", func() error {
			if !strings.Contains(double.Log(), "is a copy of its directory") {
				return errors.New(double.Log())
			}
			return nil
		})
		value := s.writes(leader)
		time.Sleep(2 * time.Second) // several elections' worth
		s.holds(leader, value)
		if now := s.leads(); now != leader || s.term(leader) != term {
			t.Errorf("%s leads in term %d, and it was %s in term %d", now, s.term(leader), leader, term)
		}
		s.must(w.end())
		s.must(double.Kill9())
	}
	s.same()
}
