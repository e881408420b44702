package story

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/site/display"
	"github.com/futago/futago/internal/task/tasktest"
)

// This file reads what people see. Only these things may differ between a calm and a disturbed run:
//
//   - Times and durations, by longestDelay, because nothing is decided without a leader.
//   - IDs, because they count all alerts and events, including the cluster's own.
//   - Unmeasured time, because the leader runs the checks.
//   - The cluster's own alerts and events, because its faults are real.
//   - A message that is repeated with its ID, because a leader can die between sending and recording it.

var withinDelay = gocmp.Comparer(func(a, b time.Duration) bool { return (a - b).Abs() <= longestDelay })

func aboutCluster(s alert.Subject) bool {
	return s.Source == alert.FromSystem && slices.Contains([]string{"failover", "redundancy", "no-quorum", "restored"}, s.Name)
}

// topicOf names the object that an alert is about.
func topicOf(s alert.Subject, unit string) string {
	if s.Name == alert.CalendarExpiry || s.Name == "token-expiry" {
		return s.Key
	}
	return cmp.Or(unit, s.Name)
}

// messages returns what the operators' channel has received, by the name of the scene's objects.
func (w *site) messages() (list []sighting) {
	repeated := map[string]bool{}
	for _, m := range w.ops.Accepted() {
		for _, n := range m.Alerts {
			if !repeated[m.ID] && !aboutCluster(n.Subject) {
				list = append(list, sighting{topicOf(n.Subject, n.Unit), string(n.Label()), m.Time.Sub(tasktest.Epoch)})
			}
		}
		repeated[m.ID] = true
	}
	return list
}

// everything returns all that people have seen or can see now, by topic.
func (w *site) everything() []sighting {
	list := append(w.messages(), w.seen...)
	for _, a := range w.Alerts(alert.Query{Resolved: true}) {
		if aboutCluster(a.Subject) {
			continue
		}
		topic := "alerts of " + topicOf(a.Subject, a.Unit)
		problem := fmt.Sprintf("%s, flapping %t, acknowledged %t", a.LastProblem().Priority, a.Flapping, a.Ack != nil)
		list = append(list, sighting{topic, problem, a.Since.Sub(tasktest.Epoch)}, sighting{topic, a.Ending, a.ChangedAt.Sub(tasktest.Epoch)})
	}
	events, err := w.Replica().Store.Events(w.Context(), futago.EventQuery{Kinds: []futago.Kind{futago.KindSyslog}, Limit: futago.MaxPage})
	w.Must(err)
	for _, e := range events.Events {
		list = append(list, sighting{Topic: "events", Text: trapview.Line(&e.Trap)})
	}
	slices.SortStableFunc(list, func(a, b sighting) int { return cmp.Compare(a.Topic, b.Topic) })
	return list
}

func (w *site) availability(ctx context.Context, p report.Period, q report.Query) (report.Availability, error) {
	history, err := w.Services().Monitors.MetricHistory(ctx)
	w.Must(err)
	return report.Available(ctx, history, p, q)
}

// readReports notes the availability and the job sessions of a scene.
func (c *scene) readReports() {
	topic := "reports of " + string(c.node)
	a, err := c.availability(c.Context(), report.Period{From: c.Now().Add(-time.Hour), To: c.Now()}, report.Query{On: c.node})
	c.Must(err)
	mean := time.Duration(a.Total.Down/float64(max(a.Total.Outages, 1))) * time.Second
	c.seen = append(c.seen, sighting{topic, fmt.Sprint(a.Total.Outages, " outages"), mean})
	sessions, err := c.Replica().Store.Sessions(c.Context(), futago.SessionQuery{Unit: futago.JobID(c.node), Limit: futago.MaxPage})
	c.Must(err)
	for _, s := range sessions.Sessions {
		c.seen = append(c.seen, sighting{topic, fmt.Sprint(s.Whole.State, " ", s.Whole.Status), s.StartedAt.Sub(tasktest.Epoch)})
	}
}

// shows says which state a status page must give the node, once the leader has checked it.
func (c *scene) shows(want display.State) {
	c.then(func() {
		c.Await("the status page", func() error {
			got := statusOf(c.Sim, c.node).State
			if got == display.Unknown {
				return errors.New("the state is unknown")
			}
			if got != want {
				c.Errorf("the status page shows %s as %s, want %s", c.node, got, want)
			}
			return nil
		})
	})
}
