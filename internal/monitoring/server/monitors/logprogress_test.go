package monitors_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task/tasktest"
)

// sharedNode lets every agent serve X.
type sharedNode struct{}

func (sharedNode) Presence(futago.FacilityID) monitoring.Presence {
	return monitoring.Presence{Connected: true, Capable: true}
}
func (sharedNode) News(...futago.FacilityID) {}
func (sharedNode) Prod(...futago.FacilityID) {}
func (sharedNode) Served(futago.Agent) (current, former []futago.FacilityID, err error) {
	return []futago.FacilityID{"X"}, nil, nil
}

func TestSimLogFollowsItsNode(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.SetAgents(sharedNode{})
		s.AddNodes("X")
		s.Set(monitoring.Monitors, `{"name":"app","on":"X","log":{"path":"/app.log"}}`)
		key := (&monitoring.Log{Path: "/app.log"}).Key()
		claim := func(agent string, epoch uint64, want string) {
			s.Helper()
			c := monitoring.LogClaim{Monitor: "app", Node: "X", Log: key, Epoch: epoch}
			p, err := s.Services().Agents.ClaimLog(s.Context(), futago.Agent{ID: agent}, c)
			got := fmt.Sprintf("epoch %d at %s", p.Epoch, string(p.Parts["file"]))
			if err != nil || got != want {
				s.Fatalf("%s gets %s (%v), want %s", agent, got, err, want)
			}
		}
		report := func(agent string, epoch uint64, offset string) error {
			line := monitoring.Entry{Monitor: "app", Node: "X", At: time.Now(), Reader: monitoring.LogReader{Log: key, Epoch: epoch}}
			part := line
			line.Line = &monitoring.Line{Text: offset}
			part.Part = &monitoring.LogPart{Key: "file", Value: []byte(offset)}
			return s.Leader().Monitors.Report(s.Context(), futago.Agent{ID: agent}, monitoring.Report{Entries: []monitoring.Entry{line, part}})
		}
		claim("a", 0, "epoch 1 at ")
		s.Must(report("a", 1, "10"))
		claim("a", 1, "epoch 1 at 10")
		s.Transfer()
		claim("b", 0, "epoch 2 at 10")
		before := s.Replica().Machine.Applied().NextEvent
		err := report("a", 1, "20")
		if !fact.Is(fact.InError(err), clusterfact.LogSuperseded) || s.Replica().Machine.Applied().NextEvent != before {
			s.Errorf("want the former reader's line dropped, got %v", err)
		}
		claim("a", 1, "epoch 3 at 10")

		s.Remove(monitoring.Monitors, "app")
		time.Sleep(time.Minute)
		s.Set(monitoring.Monitors, `{"name":"app","on":"X","log":{"path":"/app.log"}}`)
		claim("b", 0, "epoch 1 at ")
	})
}
