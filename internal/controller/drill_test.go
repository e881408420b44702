package controller

import (
	"context"
	"log/slog"
	"testing"

	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// struck notes what is done to it.
type struck struct {
	Process
	how string
}

func (s *struck) Kill() error   { s.how = "killed"; return nil }
func (s *struck) Freeze() error { s.how = "frozen"; return nil }

func (*struck) Stop(context.Context) error { return nil }

// TestDrill: only a process that leads is struck, and its end names who ordered it.
func TestDrill(t *testing.T) {
	c := &Controller{log: slog.New(slog.DiscardHandler)}
	for kind, how := range map[futago.DrillKind]string{futago.DrillProcess: "killed", futago.DrillFreeze: "frozen"} {
		p := &struck{}
		c.manager.pulse = controllerlink.Pulse{Term: 3, Leader: "b"}
		if c.drill(p, controllerlink.Drill{Kind: kind, By: "mai"}); p.how != "" {
			t.Errorf("a standby was %s", p.how)
		}
		c.manager.pulse = controllerlink.Pulse{Term: 4, Leader: "a", Acting: true}
		if c.drill(p, controllerlink.Drill{Kind: kind, By: "mai"}); p.how != how {
			t.Errorf("%s: it was %q", kind, p.how)
		}
		if end := c.manager.ended(supervise.Exit{Signal: 9}); end.how != "drill by mai: killed by signal 9" || end.severity != futago.SeverityNotice || end.last.Term != 4 {
			t.Errorf("%+v", end)
		}
		c.manager.drill = ""
	}
	if end := c.manager.ended(supervise.Exit{Signal: 9}); end.severity != futago.SeverityError {
		t.Errorf("without a drill: %+v", end)
	}
}
