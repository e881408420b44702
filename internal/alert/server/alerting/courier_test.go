package alerting_test

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/task/tasktest"
)

func addSender(s *tasktest.Sim) {
	s.Edit(func(e *node.Edit) error {
		return e.PutNode(futago.Node{ID: "sw1", Name: "Core switch", Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")}})
	})
}

func TestSimMessageHasItsContext(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		addSender(s)
		s.Set(eventrule.Rules, `{"name":"fan","description":"Cooling","runbook":"https://wiki.example/fan","event":{"pattern":"fan bad"}}`)
		s.Syslog("fan bad")
		n := ops.Await("fan", alert.Warning)
		want := alert.Context{
			Link: fmt.Sprint("https://futago.example/alerts/", n.ID), NodeName: "Core switch", Address: "192.0.2.1", Description: "Cooling", Runbook: "https://wiki.example/fan",
		}
		if n.Context != want {
			s.Errorf("got %+v", n.Context)
		}
	})
}

// The rules stay, so only the alert engine can tell that their alerts have lost their node.
func TestSimRemovedNodeClosesItsRuleAlerts(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		addSender(s)
		s.Set(eventrule.Rules, `{"name":"fan","event":{"pattern":"fan bad"}}`)
		s.Set(eventrule.Rules, `{"name":"psu","event":{"pattern":"psu bad"},"expire":"1m"}`)
		s.Syslog("fan bad", "psu bad")
		ops.Await("fan", alert.Warning)
		ops.Await("psu", alert.Warning)
		s.RemoveNode("sw1")
		s.Kill(tasktest.A)
		time.Sleep(2 * time.Minute)
		for _, name := range []string{"fan", "psu"} {
			ops.Await(name, alert.Removed)
			for _, n := range ops.Notices(name) {
				if n.Priority == alert.OK {
					s.Errorf("a false recovery: %+v", n)
				}
			}
		}
	})
}

func TestSimRuleDetailAndBaseName(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		s.Set(eventrule.Rules, `{"name":"fan1@12","event":{"pattern":"fan bad"},"message":"found","detail":"${message}"}`)
		s.Syslog("fan bad")
		if n := ops.Await("fan1@12", alert.Warning); n.BaseName() != "fan1" || n.Message != "found" || n.Detail != "fan bad" {
			s.Errorf("got %+v", n)
		}
	})
}
