package integration_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/config"
)

// Programs that take longer than a health check cause no failover, and the status waits for them.
func TestSlowAddressPrograms(t *testing.T) {
	t.Parallel()
	program := t.TempDir() + "/slow"
	if err := os.WriteFile(program, []byte("#!/bin/sh\nsleep 6\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	s := newSite(t, rig.Options{Heartbeat: time.Second, Floating: floating[:1], Configure: func(_ string, c *config.Config) {
		c.Floating.Take = program
		c.Floating.Check = program
		c.Floating.Release = program
	}})
	from := s.leads()
	to := peer(from)
	_, err := s.Run(from, "switch", "--dir", s.Path(from))
	s.must(err)
	s.require(5*time.Second, "the status names the program", func() error {
		out, _ := s.Run(to, "status", "--dir", s.Path(to))
		if strings.Contains(out, "FULL") {
			t.Errorf("want no FULL before take has finished:\n%s", out)
		}
		if !strings.Contains(out, "has not finished") || !strings.Contains(out, "on no host") {
			return fmt.Errorf("it is %s", out)
		}
		return nil
	})
	s.AwaitFull(time.Minute)
	time.Sleep(8 * time.Second)
	events, err := s.Run(to, "events", "--dir", s.Path(to))
	s.must(err)
	if s.leads() != to || strings.Contains(events, "check address") || strings.Contains(events, "check contest") {
		t.Errorf("want leader %s and no failed check:\n%s", to, events)
	}
}
