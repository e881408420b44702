package senders_test

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/promalert"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

// prometheus sends the sample and the alert of a failed RAID.
type prometheus struct {
	*tasktest.Sim
	ops   *tasktest.Receiver
	token futago.Token
}

func newPrometheus(s *tasktest.Sim, life time.Duration) *prometheus {
	p := &prometheus{Sim: s, ops: s.RouteAll()}
	p.newToken("first", life)
	s.AddNodes("n1")
	s.Set(monitoring.Monitors, `{"name":"raid","on":"n1","every":"10s","allow_empty":true,"promql":{"query":"max_over_time(raid_failed[1m]) > 0"}}`)
	return p
}

func (p *prometheus) newToken(id string, life time.Duration) {
	p.token = futago.Token{ID: id, Name: "prometheus", Role: futago.RoleOperator, SecretHash: "x", CreatedAt: time.Now(), ExpiresAt: time.Now().Add(life)}
	p.Must(p.Propose(&command.PutToken{Token: p.token}))
}

func (p *prometheus) send(length time.Duration, failed float64) {
	for end := time.Now().Add(length); time.Now().Before(end); time.Sleep(15 * time.Second) {
		p.Services().Accounts.NoteToken(p.Context(), p.token)
		if time.Now().After(p.token.ExpiresAt) {
			continue
		}
		to, err := p.Services().Monitors.PrometheusReceiver()
		p.Must(err)
		var series exposition.Packer
		labels := exposition.FromMap(map[string]string{"instance": "n1:9100"})
		p.Must(series.Add(&exposition.Sample{Name: "raid_failed", Labels: labels, Value: failed, Timed: true, Time: time.Now().UnixMilli()}))
		p.Must(to.Write(p.Context(), access.TokenCaller(p.token), series.Packed))
		posted := promalert.Posted{Labels: map[string]string{"alertname": "Posted"}, EndsAt: time.Now().Add(time.Duration(failed) * time.Minute)}
		p.Must(to.Post(p.Context(), access.TokenCaller(p.token), []promalert.Posted{posted}))
	}
}

// expect compares the messages about an alert. One without data ends in a question mark.
func (p *prometheus) expect(name, want string) {
	p.Helper()
	var got []string
	seen := map[string]bool{} // a new leader may repeat a message, with its ID
	for _, m := range p.ops.Accepted() {
		for _, n := range m.Alerts {
			if n.Name == name && !seen[m.ID] {
				got = append(got, string(n.Label())+map[bool]string{true: "?"}[n.NoData])
			}
		}
		seen[m.ID] = true
	}
	if strings.Join(got, " ") != want {
		p.Errorf("%s: got %q, want %q", name, got, want)
	}
}

func TestSimSilentSender(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		p := newPrometheus(s, time.Hour)
		p.send(6*time.Minute, 1)
		time.Sleep(4 * time.Minute)
		s.Restart(s.Leader().Env.Member)
		time.Sleep(time.Minute)
		p.expect("raid", "critical critical?")
		p.expect("Posted", "critical critical?")
		p.send(3*time.Minute, 0)
		p.expect("raid", "critical critical? ok")
		p.expect("Posted", "critical critical? ok")
		p.expect("sender-silent", "critical ok")

		time.Sleep(4 * time.Minute)
		s.Operate(alert.Operation{Action: alert.ActionResolve, IDs: []uint64{s.Alerts(alert.Query{Name: "sender-silent"})[0].ID}})
		s.Transfer()
		time.Sleep(4 * time.Minute)
		p.expect("sender-silent", "critical ok critical closed")
	})
}

func TestSimExpiredToken(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		p := newPrometheus(s, 70*time.Second)
		p.send(2*time.Minute, 1)
		p.expect("token-expiry", "critical")
		s.Restart(s.Leader().Env.Member)
		p.send(5*time.Minute, 1)
		p.newToken("second", time.Hour)
		s.Must(s.Propose(&command.DeleteToken{TokenID: "first"}))
		p.send(time.Minute, 1)
		p.expect("raid", "critical critical? critical")
		p.expect("Posted", "critical critical? critical")
		p.expect("token-expiry", "critical removed")
		p.expect("sender-silent", "")
	})
}

func TestSimOccasionalSenderIsNeverSilent(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		p := newPrometheus(s, time.Minute)
		p.send(30*time.Second, 1)
		time.Sleep(4 * time.Minute)
		p.expect("Posted", "critical expired")
		p.expect("sender-silent", "")
		p.expect("token-expiry", "")
	})
}

// The sender is healthy while leaders come and go, and stops soon after it has become steady.
func TestSimFailoversHideNoSender(t *testing.T) {
	tasktest.Seeds(t, 1, func(s *tasktest.Sim) {
		p := newPrometheus(s, time.Hour)
		s.Set(monitoring.Monitors, `{"name":"raid","on":"n1","every":"30s","allow_empty":true,"promql":{"query":"raid_failed > 0"}}`)
		for range 2 {
			p.send(time.Minute+s.Within(time.Minute), 1)
			s.Outage(time.Minute)
			time.Sleep(20*time.Second + s.Within(30*time.Second))
		}
		p.send(time.Minute, 1)
		p.expect("Posted", "critical")
		time.Sleep(6 * time.Minute)
		p.expect("sender-silent", "critical")
		p.expect("Posted", "critical critical?")
		p.expect("raid", "critical critical?")
	})
}

// Each term is shorter than the silence that raises the alert.
func TestSimRestartsAddUpASendersSilence(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		p := newPrometheus(s, time.Hour)
		s.Set(monitoring.Monitors, `{"name":"raid","on":"n1","every":"30s","allow_empty":true,"promql":{"query":"raid_failed > 0"}}`)
		p.send(6*time.Minute, 0)
		restart := func() {
			s.Outage(20 * time.Second)
			s.Leader()
		}
		for range 3 {
			restart()
			time.Sleep(20 * time.Second)
			p.send(30*time.Second, 0)
		}
		p.expect("sender-silent", "")
		for range 3 {
			restart()
			time.Sleep(80 * time.Second)
		}
		p.expect("sender-silent", "critical")
	})
}

func TestSimRefusedSenderHoldsOnlyItsSeries(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		p := newPrometheus(s, 20*time.Second)
		s.Set(monitoring.Monitors, `{"name":"selected","on":"n1","every":"10s","allow_empty":true,"promql":{"query":"raid_failed{job='other'} > 0"}}`)
		s.Set(monitoring.Monitors, `{"name":"all","on":"n1","every":"10s","allow_empty":true,"promql":{"query":"raid_failed > 1","labels":{"team":"ops"}}}`)
		for _, value := range []float64{2, 0} {
			to, err := s.Services().Monitors.PrometheusReceiver()
			s.Must(err)
			var series exposition.Packer
			labels := exposition.FromMap(map[string]string{"instance": "n1:9100", "job": "other"})
			s.Must(series.Add(&exposition.Sample{Name: "raid_failed", Labels: labels, Value: value, Timed: true, Time: time.Now().UnixMilli()}))
			s.Must(to.Write(s.Context(), "another", series.Packed))
			p.send(time.Minute, 1)
		}
		p.expect("token-expiry", "critical")
		p.expect("selected", "critical ok")
		p.expect("all", "critical ok")
	})
}

// The series of a sender outlast a restart. When it then falls silent, the fault of another is notified.
func TestSimSilentSenderHidesNoOtherFault(t *testing.T) {
	for name, disturbed := range map[string]bool{"calm": false, "failovers": true} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				p := newPrometheus(s, time.Hour)
				p.send(330*time.Second, 1)
				if disturbed {
					s.Outage(time.Minute)
					p.send(30*time.Second, 1)
				}
				time.Sleep(190 * time.Second)
				p.expect("raid", "critical critical?")
				if disturbed {
					s.Transfer()
				}
				to, err := s.Services().Monitors.PrometheusReceiver()
				s.Must(err)
				var series exposition.Packer
				labels := exposition.FromMap(map[string]string{"instance": "n1:9200"})
				s.Must(series.Add(&exposition.Sample{Name: "raid_failed", Labels: labels, Value: 1, Timed: true, Time: time.Now().UnixMilli()}))
				s.Must(to.Write(s.Context(), "another", series.Packed))
				time.Sleep(20 * time.Second)
				p.expect("raid", "critical critical? critical")
			})
		})
	}
}
