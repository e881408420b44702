package report

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

// The lease is 6 s, and a leader holds a report for 1 s.
var simulatedTimers = config.Timers{Heartbeat: time.Second}

// simulatedManager takes latency to respond, drops requests before upFrom, and leads from leadsFrom.
type simulatedManager struct {
	start                      time.Time
	latency, upFrom, leadsFrom time.Duration
}

func (m simulatedManager) RoundTrip(req *http.Request) (*http.Response, error) {
	var r futago.GroupReport
	if err := json.NewDecoder(req.Body).Decode(&r); err != nil {
		return nil, err
	}
	at := time.Since(m.start)
	wait, answer := m.latency, fmt.Sprintf(`{"orders":{"revision":%q}}`, at)
	switch {
	case at < m.upFrom:
		wait = time.Hour
	case at < m.leadsFrom:
		answer = `{"error":{}}`
	case r.Seen != "":
		wait += simulatedTimers.GroupsHold()
	}
	select {
	case <-time.After(wait):
		return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(answer))}, nil
	case <-req.Context().Done():
		return nil, req.Context().Err()
	}
}

func TestReportOutlastsASlowOrLostLeader(t *testing.T) {
	const never, s = time.Hour, time.Second
	standby := simulatedManager{leadsFrom: never}
	for name, x := range map[string]struct {
		a, b     simulatedManager
		answered string // when the answered request was sent
		took     time.Duration
	}{
		"healthy":         {b: standby, answered: "0s", took: s},
		"slow":            {a: simulatedManager{latency: 2500 * time.Millisecond}, b: standby, answered: "0s", took: 3500 * time.Millisecond},
		"lost connection": {a: simulatedManager{upFrom: s}, b: standby, answered: "3.02s", took: 3020 * time.Millisecond},
		"failover":        {a: simulatedManager{upFrom: never}, answered: "2s", took: 2 * s},
		"late election":   {a: simulatedManager{upFrom: never}, b: simulatedManager{leadsFrom: 2500 * time.Millisecond}, answered: "2.5s", took: 2500 * time.Millisecond},
		"both lost":       {a: simulatedManager{upFrom: never}, b: simulatedManager{upFrom: never}, took: 5 * s},
		"no leader":       {a: standby, b: standby},
	} {
		synctest.Test(t, func(t *testing.T) {
			x.a.start, x.b.start = time.Now(), time.Now()
			route := memberLink{own: "a", lease: simulatedTimers.Groups(), clients: map[futago.MemberID]*http.Client{"a": {Transport: x.a}, "b": {Transport: x.b}}}
			c := &Client{route: route, to: "a", led: true}
			o, _, err := c.Report(t.Context(), futago.GroupReport{Host: "a", Seen: "1"})
			if took := time.Since(x.a.start); o.Revision != x.answered || took != x.took || (err == nil) != (x.answered != "") {
				t.Errorf("%s: the request of %q was answered after %s: %v", name, o.Revision, took, err)
			}
		})
	}
}
