package manager_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager"
)

// A slow request keeps a stopping leader's API draining for seconds, while its agents are already gone.
func TestStoppingLeader_MissesNoAgentAndLosesNoSample(t *testing.T) {
	t.Parallel()
	var scrapes atomic.Int64
	exporter := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintln(w, "scrape_number", scrapes.Add(1))
	}))
	t.Cleanup(exporter.Close)
	s := newSite(t, member.ThirdVoteRegister)
	// A manager hands over once its stopping controller has been silent for a heartbeat timeout.
	s.change = func(_ futago.MemberID, c *config.Config) { c.Timing.Heartbeat = futago.Duration(2 * time.Second) }
	s.pair()
	at := s.leader(futago.MemberA)
	_, start := s.enrolMonitored(t, at)
	start()
	s.setMonitor(at, "present", `"agent":{}`)
	s.awaitReply(at, "/monitor-status?monitor=present", "the agent is connected")
	s.setMonitor(at, "exporter", `"scrape":{"job":"test","url":%q}`, exporter.URL)

	slow, err := new(net.Dialer).DialContext(t.Context(), "unix", filepath.Join(s.dir(at), manager.SocketName))
	s.must(err)
	defer slow.Close()
	_, err = io.WriteString(slow, "PUT /api/v1/nodes/n3 HTTP/1.1\r\nHost: local\r\nContent-Type: application/json\r\nContent-Length: 100\r\n\r\n{")
	s.must(err)
	s.eventually("three scrapes", func() error {
		if scrapes.Load() < 3 {
			return fmt.Errorf("got %d", scrapes.Load())
		}
		return nil
	})
	s.mustStop(at)

	// The third scrape may have been under way.
	s.awaitQuery(at.Peer(), `sum(count_over_time((scrape_number == 2)[1h:100ms])) > bool 0`, "1")
	s.awaitReply(at.Peer(), "/monitor-status?monitor=present", "the agent is connected")
	for _, resolved := range []bool{false, true} {
		alerts, _ := s.rest(at.Peer(), 200, "GET", fmt.Sprint("/alerts?resolved=", resolved), "")
		if strings.Contains(alerts, `"present"`) {
			t.Errorf("the connected agent has an alert: %s", alerts)
		}
	}
	s.awaitQuery(at.Peer(), `min_over_time(monitor_up{monitor="present"}[1h])`, "1")
}
