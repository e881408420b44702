package manager_test

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

const shop = `
id: shop
variables: [{name: DAY, ask: Which day, type: date}, {name: FILE, job: dump, pattern: 'wrote (\S+)'}]
jobs:
  - {id: stop, on: web1, run: {command: "stop {{DAY|raw}}"}}
  - {id: dump, on: db1, when: {all: [{job: stop}, {elapsed: 1s}]}, run: {command: dump}}
  - {id: ask, when: {job: dump}, approval: {question: "Is {{FILE}} well?"}}
  - {id: copy, when: {job: ask}, start: {unit: copy, variables: {FILE: "{{FILE}}"}}}
  - {id: start, on: web1, when: {job: copy, ended: any}, run: {command: start}}
---
id: copy
decided_by: bring
variables: [{name: FILE, ask: Which file}]
jobs:
  - {id: bring, on: db1, run: {command: "copy {{FILE|raw}}"}}
  - {id: endless, start: {unit: nothing}}
`

// set puts units of jobs.
func (s *site) set(at futago.MemberID, text string) {
	s.t.Helper()
	units, err := yamljson.Read[futago.JobUnit]([]byte(text))
	s.must(err)
	for _, u := range units {
		s.must(s.client(at, func(c *client.Client) error {
			return c.Do(s.t.Context(), http.MethodPut, client.JobsPath+"/"+string(u.ID), newKey(), u, nil)
		}))
	}
}

// startSession starts a session of a unit.
func (s *site) startSession(at futago.MemberID, n httpapi.NewSession) (id string) {
	s.t.Helper()
	var out httpapi.StartedSession
	s.must(s.client(at, func(c *client.Client) error {
		return c.Do(s.t.Context(), http.MethodPost, client.SessionsPath, newKey(), n, &out)
	}))
	return out.ID
}

// work plays the agents of two nodes once: what is ordered runs, and writes its command.
func (s *site) work(at futago.MemberID, ran map[string]int) error {
	ctx, agent := s.t.Context(), futago.Agent{Name: "agent"}
	list, err := s.orders(at).Topics(ctx, []futago.FacilityID{"web1", "db1"})
	for _, topic := range list {
		start := futago.RunStart{Run: topic.Run.Run, Facility: topic.Facility, Request: newKey(), At: time.Now()}
		g, err := s.orders(at).StartRun(ctx, agent, start)
		if err != nil || !g.Granted {
			return fmt.Errorf("%s: %s, %w", start.Run, g.Reason, err)
		}
		_, quoted, _ := strings.Cut(topic.Run.Command, `exec "$@" -c `) // after the choice of a shell
		ran[strings.Trim(quoted, "'")]++
		err = s.orders(at).EndRun(ctx, agent, futago.RunResult{
			Run: start.Run, Facility: start.Facility, Request: start.Request, End: futago.RunExited, Stdout: futago.Output{Tail: []byte("wrote /dumps/1")},
		})
		if err != nil {
			return err
		}
	}
	return err
}

// TestSessions_OverASwitch runs a net with another session in it, while leadership goes over.
func TestSessions_OverASwitch(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	ctx := t.Context()
	leader := s.leader(futago.MemberA)
	for _, id := range []futago.FacilityID{"web1", "db1"} {
		s.must(s.putNode(leader, futago.Node{ID: id, Platform: futago.PlatformLinux}))
	}
	s.set(leader, shop)
	err := s.client(leader, func(c *client.Client) error {
		return c.Do(ctx, http.MethodPost, client.SessionsPath, newKey(), httpapi.NewSession{Unit: "shop"}, nil)
	})
	if futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), "Which day") {
		t.Errorf("without an answer: %v", err)
	}
	id := s.startSession(leader, httpapi.NewSession{Unit: "shop", Variables: map[string]string{"DAY": "2027-01-31"}})
	ran := map[string]int{}
	s.must(s.work(leader, ran))
	s.must(s.client(leader, func(c *client.Client) error { return c.Do(ctx, http.MethodPost, "/api/v1/switch", newKey(), nil, nil) }))
	leader = leader.Peer()

	asked := false
	s.eventually("the session ends", func() error {
		if err := s.work(leader, ran); err != nil {
			return err
		}
		return s.client(leader, func(c *client.Client) error {
			v, err := c.Session(ctx, id)
			if err != nil || v.Whole.State == futago.JobEnded {
				return err
			}
			for _, j := range v.Whole.Jobs {
				for _, w := range j.Waits {
					if w.For == "person" && !asked {
						if asked = true; w.Detail != "Is /dumps/1 well?" {
							t.Errorf("it asks %q", w.Detail)
						}
						return errors.Join(errors.New("it was asked"), c.Do(ctx, http.MethodPost, client.SessionsPath+"/"+id+"/operate", newKey(),
							httpapi.Operation{Job: j.Job, Verb: futago.JobVerbApprove}, nil))
					}
				}
			}
			return fmt.Errorf("it waits: %+v", v.Whole)
		})
	})
	want := map[string]int{"stop 2027-01-31": 1, "dump": 1, "copy /dumps/1": 1, "start": 1}
	if !maps.Equal(ran, want) {
		t.Errorf("ran %v", ran)
	}
	var p futago.SessionPage
	s.require("the standby knows the end", func() error {
		return s.client(leader.Peer(), func(c *client.Client) (err error) {
			if p, err = c.Sessions(ctx, futago.SessionQuery{}); err == nil && (len(p.Sessions) != 2 || p.Sessions[1].Whole.State != futago.JobEnded) {
				err = fmt.Errorf("%+v", p)
			}
			return err
		})
	})
	if of := p.Sessions[0].Trigger.Due; !of.Equal(p.Sessions[1].StartedAt) {
		t.Errorf("the session that a job started is of %s", of)
	}
	for _, h := range p.Sessions {
		if h.Whole.Status != futago.JobNormal {
			t.Errorf("session of %s ended: %+v", h.Unit, h.Whole)
		}
	}
	s.must(s.client(leader, func(c *client.Client) error {
		v, err := c.Session(ctx, p.Sessions[0].ID)
		if j := v.Whole.Jobs[1]; err == nil && (j.Reason != futago.JobFailed || !strings.Contains(j.Detail, `job unit "nothing" does not exist`)) {
			t.Errorf("a session of nothing: %+v", j)
		}
		return err
	}))
}

// TestJobs_UnknownNames: queues and calendars have to be there, and the answer says which job names them.
func TestJobs_UnknownNames(t *testing.T) {
	t.Parallel()
	s := newSite(t, member.ThirdVoteRegister)
	s.start(futago.MemberA)
	leader := s.leader(futago.MemberA)
	s.must(s.putNode(leader, futago.Node{ID: "web1", Platform: futago.PlatformLinux}))
	for job, want := range map[string]string{
		"on: wbe1, run: {command: x}":                           "", // which is doubted, see TestJobUnit_Doubts
		"on: web1, queue: tapes, run: {command: x}":             `job a: queue: job queue "tapes" does not exist`,
		"on: web1, calendar: weekdays, run: {command: x}":       `job a: calendar: calendar "weekdays" does not exist`,
		"on: linux, run: {command: x}":                          "",
		`on: "{{trigger.node}}", run: {command: x}`:             "",
		"start: {unit: later}, when: {unit: other, ended: any}": "",
	} {
		u, err := yamljson.ReadOne[futago.JobUnit]([]byte("{id: u, jobs: [{id: net, jobs: [{id: a, " + job + "}]}]}"))
		s.must(err)
		err = s.client(leader, func(c *client.Client) error {
			return c.Do(t.Context(), http.MethodPut, client.JobsPath+"/u", newKey(), u, nil)
		})
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s\n\tgives %v\n\twant  %s", job, err, want)
		}
	}
}
