package manager_test

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/run/server/agents"
)

// arm puts triggers, and returns the first refusal.
func (s *site) arm(at futago.MemberID, text string) error {
	s.t.Helper()
	list, err := yamljson.Read[futago.Trigger]([]byte(text))
	s.must(err)
	for _, x := range list {
		err = cmp.Or(err, s.put(at, client.TriggersPath+"/"+x.Name, x))
	}
	return err
}

// startedBy returns a value of what each session of a trigger was started for, sorted.
func (s *site) startedBy(at futago.MemberID, trigger, value string) (list []string, err error) {
	err = s.client(at, func(c *client.Client) error {
		p, err := c.Sessions(s.t.Context(), futago.SessionQuery{Limit: futago.MaxPage})
		for _, x := range p.Sessions {
			if x.Trigger.By == trigger {
				list = append(list, x.Trigger.Values[value])
			}
		}
		return err
	})
	slices.Sort(list)
	return list, err
}

// TestTriggers_OverASwitch has leadership go over while a schedule is due and events come:
// each of them starts one session.
func TestTriggers_OverASwitch(t *testing.T) {
	t.Parallel()
	s := newSite(t, member.ThirdVoteRegister)
	var ahead atomic.Int64
	s.now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	s.change = func(_ futago.MemberID, c *config.Config) { c.Timing.Heartbeat = futago.Duration(time.Second) } // a busy machine switches often enough
	s.pair()
	leader := s.leader(futago.MemberA)
	s.set(leader, "{id: u, jobs: [{id: ask, approval: {question: 'Well?'}}]}")
	s.must(s.putNode(leader, futago.Node{ID: "h", Platform: futago.PlatformLinux}))
	s.must(s.arm(leader, `
name: files
start: {unit: u}
file: {on: h, path: "/in/*"}
---
name: minute
start: {unit: u}
schedule: {cron: "* * * * *"}
each: true
---
name: mail
start: {unit: u}
event: {kinds: [customtrap], source: 127.0.0.0/8, pattern: 'event (?P<number>\d+)'}
limit: {sessions: 1000, within: 1h}
`))
	var first time.Time
	var events, files []string
	// An agent does not know whether its report was taken, and repeats it.
	report := func(round int) {
		s.eventually("a file is taken", func() error {
			return reportFile(t, s.orders(s.leader(leader)), futago.FileFound{
				Trigger: "files", Facility: "h", Journal: "j", Number: uint64(round + 1), Path: fmt.Sprint("/in/", round),
			})
		})
	}
	for round := range 4 {
		// The clocks go on to a moment before the minute, and the lead goes over around it.
		next := s.now().Truncate(time.Minute).Add(time.Minute)
		ahead.Add(int64(next.Sub(s.now()) - time.Duration(20*round)*time.Millisecond))
		if round == 0 {
			first = next
		}
		number := func(i int) string { return fmt.Sprintf("%d%d", round, i) }
		for i := range 3 {
			s.must(s.custom(leader, "event "+number(i)))
		}
		report(round)
		s.eventually("a switch", func() error {
			leader = s.leader(leader)
			return s.client(leader, func(c *client.Client) error {
				return c.Do(t.Context(), http.MethodPost, "/api/v1/switch", newKey(), nil, nil)
			})
		})
		report(round)
		for i := range 3 {
			s.must(s.custom(leader, "event "+number(3+i)))
		}
		files = append(files, fmt.Sprint(round))
		for i := range 6 {
			events = append(events, number(i))
		}
		leader = s.leader(leader)
		s.require("all that was due has started", func() error {
			list, err := s.startedBy(leader, "minute", "due")
			for i, due := range list {
				if want := first.Add(time.Duration(i) * time.Minute).UTC().Format(time.RFC3339); due != want {
					t.Fatalf("started for %s, where %s should be", list, want)
				}
			}
			if last := first.Add(time.Duration(len(list)-1) * time.Minute); last.Before(next) {
				err = errors.Join(err, fmt.Errorf("started for %s, and not yet for %s", list, next))
			}
			mails, merr := s.startedBy(leader, "mail", "number")
			if !slices.Equal(mails, events) {
				err = errors.Join(err, fmt.Errorf("started for events %s, want %s", mails, events))
			}
			found, ferr := s.startedBy(leader, "files", "file")
			if !slices.Equal(found, files) {
				t.Fatalf("started for files %s, want %s, %v", found, files, ferr)
			}
			return errors.Join(err, merr)
		})
	}
}

// TestTriggers_Misfire: after a time without managers, what was due lately starts one
// session, and the rest is reported.
func TestTriggers_Misfire(t *testing.T) {
	t.Parallel()
	s := newSite(t, member.ThirdVoteRegister)
	var ahead atomic.Int64
	s.now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	a := futago.MemberA
	s.start(a)
	s.leader(a)
	for want, text := range map[string]string{
		`unit "u" does not exist`:           "{name: x, start: {unit: u}, schedule: {cron: '@daily'}}",
		`calendar: "office" does not exist`: "{name: x, start: {unit: u}, schedule: {cron: '@daily', calendar: office}}",
	} {
		if err := s.arm(a, text); futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
	s.set(a, "{id: u, variables: [{name: WHAT, ask: What}], jobs: [{id: ask, approval: {question: '{{WHAT}}?'}}]}")
	for want, text := range map[string]string{
		"WHAT":                                 "{name: x, start: {unit: u}, schedule: {cron: '@daily'}}",
		`node or scope "web1" does not exist`:  "{name: x, start: {unit: u, variables: {WHAT: x}}, file: {on: web1, path: /in/x}}",
		"{{trigger.due}}, which this trigger ": "{name: x, start: {unit: u, variables: {WHAT: '{{trigger.due}}'}}, event: {}}",
	} {
		if err := s.arm(a, text); futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
	s.must(s.putNode(a, futago.Node{ID: "h", Platform: futago.PlatformLinux}))
	s.must(s.putNode(a, futago.Node{ID: "db2", Platform: futago.PlatformLinux}))
	s.must(s.arm(a, "{name: where, start: {unit: u, variables: {WHAT: x}}, file: {on: h, path: '/in/*'}}"))
	s.require("an agent cannot start what another node's files start", func() error {
		err := reportFile(t, s.orders(a), futago.FileFound{Trigger: "where", Facility: "db2", Journal: "j", Number: 1, Path: "/in/x"})
		if err == nil {
			t.Fatal("a file was taken of a node that the trigger is not for")
		}
		if futago.CodeOf(err) != futago.CodeNotFound {
			return err
		}
		return nil
	})
	s.must(s.arm(a, "{name: spoken, start: {unit: u, variables: {WHAT: x}}, event: {from: [h]}}"))
	if armed, nodes, err := s.manager(a).InterruptTriggers(t.Context()); err != nil || !slices.Equal(armed, []string{"spoken", "where"}) || nodes != 1 {
		t.Errorf("after a reading that broke off, %q may start something, and %d nodes have files to look for, %v", armed, nodes, err)
	}
	s.must(s.arm(a, "{name: often, start: {unit: u, variables: {WHAT: '{{trigger.time}}'}}, schedule: {every: 4m}}"))
	err := s.client(a, func(c *client.Client) error {
		return c.Do(t.Context(), http.MethodDelete, client.JobsPath+"/u", newKey(), nil, nil)
	})
	if futago.CodeOf(err) != futago.CodeConflict || !strings.Contains(err.Error(), `trigger "often", trigger "spoken" and trigger "where" still use job unit "u"`) {
		t.Errorf("removing what a trigger needs: %v", err)
	}
	s.mustStop(a)
	ahead.Add(int64(time.Hour))
	s.start(a)
	s.require("one session, and a report", func() error {
		list, err := s.startedBy(a, "often", "time")
		if len(list) != 1 {
			return fmt.Errorf("started for %s, %w", list, err)
		}
		return s.client(a, func(c *client.Client) error {
			p, err := c.Events(t.Context(), futago.EventQuery{Kinds: []futago.Kind{futago.KindInternal}, Text: "often"})
			for _, e := range p.Events {
				if m := e.Trap.Message; strings.Contains(m, "trigger often: it was due 1") && strings.Contains(m, "in time: no session was started") {
					return err
				}
			}
			return fmt.Errorf("there is no report, %w", err)
		})
	})
}

// reportFile hands the leader's triggers a file, as an agent's report does.
func reportFile(t *testing.T, o agents.Runs, f futago.FileFound) error {
	runner := manager.TriggerRunner(o)
	if runner == nil {
		return futago.Errorf(futago.CodeUnavailable, "it does not lead")
	}
	_, err := runner.ReportFiles(t.Context(), "h", consumed.Report{Watch: futago.FileWatch{Trigger: f.Trigger, Facility: f.Facility}, Journal: f.Journal, Found: &f})
	return err
}
