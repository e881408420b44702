package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/integration/simagent"
	"github.com/futago/futago/internal/futago"
)

func TestMain(m *testing.M) {
	if slices.Contains(os.Args, "-crowd") {
		main()
		return
	}
	m.Run()
}

// site is a cluster on the default timing profile that must never fail over.
type site struct {
	*agentSuite
	t    *testing.T
	term uint64
}

func newSite(t *testing.T, o *options) *site {
	t.Helper()
	o.bin = rig.Binary(t)
	s := &site{t: t, agentSuite: &agentSuite{o: o, nodes: map[simagent.Manner][]futago.FacilityID{}}}
	ctx := context.WithoutCancel(t.Context()) // the cleanup stops the processes
	var err error
	s.testCluster, err = newCluster(ctx, o, filepath.Join(t.TempDir(), "c"))
	s.must(err)
	t.Cleanup(func() {
		for _, n := range s.testCluster.nodes {
			if log, err := os.ReadFile(n.dir + ".log"); err == nil && t.Failed() {
				t.Logf("manager %s:\n%s", n.member, log[max(0, len(log)-4000):])
			}
		}
		s.crowd.stop()
		s.stop()
	})
	st, err := s.testCluster.nodes[0].status(ctx)
	s.must(err)
	s.term = st.Term
	s.must(s.populate(ctx))
	t.Cleanup(func() { s.api.Close() })
	return s
}

func (s *site) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) cli(args ...string) error { return s.testCluster.cli(s.t.Context(), args...) }

func (s *site) file(name, content string) string {
	name = filepath.Join(s.root, name)
	s.must(os.WriteFile(name, []byte(content), 0o600))
	return name
}

// checkUndisturbed requires the first term, the first processes and equal hashes.
func (s *site) checkUndisturbed() (st futago.ClusterStatus) {
	s.t.Helper()
	s.must(eventually(s.t.Context(), time.Minute, func() (err error) {
		if st, err = s.api.Status(s.t.Context()); err == nil && st.Equality.State != "equal" {
			err = fmt.Errorf("hashes are %s: %q", st.Equality.State, st.Findings)
		}
		return err
	}))
	if st.Term != s.term {
		s.t.Errorf("unplanned failover: %+v", st.LastSwitch)
	}
	for _, m := range st.Members {
		if p := m.Local.Host.Process; p.Restarts > 0 {
			s.t.Errorf("manager %s was restarted: %s", m.Member, p.LastExit)
		}
	}
	return st
}
