package manager_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

func TestSecretsStoredInClear(t *testing.T) {
	t.Parallel()
	s := newSite(t, member.ThirdVoteRegister)
	s.start(futago.MemberA)
	s.leader(futago.MemberA)
	s.must(s.putNode(futago.MemberA, futago.Node{ID: "db1", Platform: futago.PlatformLinux}))
	s.set(futago.MemberA, `{id: u, jobs: [{id: c, start: {unit: v, variables: {PW: "hunter2-{{job.id}}"}}}]}`)
	s.set(futago.MemberA, `{id: v, variables: [{name: PW, type: secret, ask: Password}], jobs: [{id: d, on: db1, run: {command: "x {{PW}}"}}]}`)
	p := s.running[futago.MemberA].in.Load()
	p.mu.Lock()
	m := p.m
	p.mu.Unlock()
	s.must(m.Propose(t.Context(), &command.PutTrigger{Trigger: futago.Trigger{
		Name: "t", Disabled: true, Schedule: &futago.Schedule{Cron: "0 0 1 1 *"},
		Start: futago.JobStart{Unit: "v", Variables: map[string]string{"PW": "hunter2"}},
	}}))
	for _, path := range []string{client.JobsPath + "/u", "/api/v1/triggers", "/api/v1/triggers/t"} {
		var got json.RawMessage
		s.must(s.client(futago.MemberA, func(c *client.Client) error { return c.Get(t.Context(), path, nil, &got) }))
		if strings.Contains(string(got), "hunter2") || !strings.Contains(string(got), futago.Masked) {
			t.Errorf("%s: %s", path, got)
		}
	}
	for range 2 { // the second pass changes nothing
		s.eventually("both values are sealed once", func() error {
			units, triggers, err := m.Reseal(t.Context())
			if err != nil {
				return err
			}
			stored := fmt.Sprint(units[0].Jobs[0].Start, triggers[0].Start)
			if strings.Contains(stored, "hunter2") || units[0].Revision != 2 || triggers[0].Revision != 2 {
				return fmt.Errorf("revisions %d and %d: %s", units[0].Revision, triggers[0].Revision, stored)
			}
			return nil
		})
	}
	s.startSession(futago.MemberA, httpapi.NewSession{Unit: "u"})
	s.ordered(futago.MemberA, `"FUTAGO_VAR_PW":"hunter2-c"`)
}
