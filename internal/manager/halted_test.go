package manager_test

import (
	"bytes"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/repair"
	"github.com/futago/futago/internal/recovery/diagnosis"
	"github.com/futago/futago/internal/replica/applyfault"
	"github.com/futago/futago/internal/test/tier"
)

func TestManager_PanicInApply(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	const poison = "injected-panic"
	applyfault.Hook.Store(new(func(data []byte) {
		if bytes.Contains(data, []byte(poison)) {
			panic("boom")
		}
	}))
	t.Cleanup(func() { applyfault.Hook.Store(nil) })
	s := newPair(t)
	both := []futago.MemberID{futago.MemberA, futago.MemberB}
	s.send("before", futago.MemberA)
	s.recorded(futago.MemberB, "before")
	s.send(poison, futago.MemberA)
	for _, id := range both {
		s.stopped(id, futago.CodeInternal, "log entry", "1 traps", "boom", "futago recover")
		s.recorded(id, "before")
		err := s.client(id, func(c *client.Client) error {
			return c.Do(t.Context(), http.MethodPut, "/api/v1/repository", newKey(), futago.Repository{Nodes: []futago.Node{{ID: "n"}}}, nil)
		})
		if err == nil || !strings.Contains(err.Error(), "read-only") {
			t.Errorf("a write to %s: %v", id, err)
		}
	}
	// The hook would also match the resent batch, whose skipped trap apply ignores.
	applyfault.Hook.Store(nil)
	s.send("meanwhile", futago.MemberA)
	s.must(repair.Mend(t.Context(), repair.Options{
		Config: s.config(futago.MemberB), Limit: time.Minute, Show: func(p diagnosis.Plan) { t.Log(p.Found) },
		Step: func(diagnosis.Step) {}, Confirm: func(diagnosis.Plan, string) error { return nil },
	}))
	for _, id := range both {
		s.recorded(id, "meanwhile")
		s.must(s.client(id, func(c *client.Client) error {
			page, err := c.Events(t.Context(), futago.EventQuery{Limit: futago.MaxPage})
			if !slices.ContainsFunc(page.Events, func(e futago.Event) bool { return strings.Contains(e.Trap.Message, "skipped by futago recover") }) {
				t.Errorf("%s has no event for the skipped entry", id)
			}
			if slices.ContainsFunc(page.Events, func(e futago.Event) bool { return e.Trap.Message == poison }) {
				t.Errorf("%s applied the skipped trap", id)
			}
			return err
		}))
	}
	s.require("equal hashes", func() error {
		if st, err := s.status(futago.MemberA); err != nil || st.Equality.State != "equal" {
			return errNotYet
		}
		return nil
	})
}
