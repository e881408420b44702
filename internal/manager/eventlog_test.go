package manager_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/run/winrm/winrmtest"
)

func TestWinRM_EventLog(t *testing.T) {
	host := &winrmtest.Server{}
	s, at, _ := windowsSite(t, host)
	host.Log(2, "unwanted old")
	s.rest(at, 200, "PUT", "/monitors/system", `{"name":"system","on":"web1","every":"1s","event_log":{"name":"System","level":"warning","ignore":"noise"}}`)
	s.awaitReply(at, "/monitor-status", `"events"`)
	for i := range 450 {
		host.Log(2, fmt.Sprint("表\x01 ", i))
	}
	host.Log(4, "unwanted level")
	host.Log(2, "unwanted noise")
	s.awaitReply(at, "/events", "Disk 7: 表")
	s.mustStop(at)
	at = at.Peer()
	host.Log(3, "表 after")
	s.awaitReply(at, "/events", "表 after")
	host.ClearLog()
	host.Log(1, "表 again")
	s.awaitReply(at, "/events", "表 again")
	body, _ := s.rest(at, 200, "GET", "/events?limit=1000", "")
	for text, want := range map[string]int{"Disk 7: 表": 452, "unwanted": 0, "cleared or overwritten": 1} {
		if got := strings.Count(body, text); got != want {
			t.Errorf("%d events with %q, want %d", got, text, want)
		}
	}
	s.rest(at, 204, "DELETE", "/monitors/system", "")
	s.require("the bookmark's removal", func() error {
		if names, err := s.manager(at).RecordNames(t.Context(), "monitor bookmark"); err != nil || len(names) > 0 {
			return fmt.Errorf("%v: %w", names, err)
		}
		return nil
	})
}
