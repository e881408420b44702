package integration_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/futago"
)

// A manager whose controller stands still leads only as long as it must: nobody
// answers for the floating addresses on its host, or receives traps.
func TestController_FrozenUnderTheOnlyLeader(t *testing.T) {
	t.Parallel()
	s := newSite(t, rig.Options{Floating: floating})
	leader := s.leads()
	other := peer(leader)
	value := s.writes(leader)
	s.kill(other)
	s.word(leader, futago.RedundancyNoSpare)
	thaw, err := s.Freeze(leader, rig.Controller)
	s.must(err)
	defer func() { s.must(thaw()) }()
	s.Await(10*time.Second, "the manager notices", func() error {
		// Its log goes through its controller, its diary does not.
		files, err := filepath.Glob(filepath.Join(s.Path(leader), "diary", "manager*"))
		for _, f := range files {
			if b, err := os.ReadFile(f); err == nil && strings.Contains(string(b), "controller heartbeat timed out") {
				return nil
			}
		}
		return errors.Join(err, errors.New("not yet"))
	})
	s.start(other)
	w := watchAddresses(s.Rig)
	s.Await(20*time.Second, other+" leads and has the addresses", func() error { return w.holds(other) })
	s.must(w.end())
	s.holds(other, value)
	s.must(thaw())
	s.same()
}
