package peer_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/futago/futago/internal/host/peer"
)

func TestOfHTTP(t *testing.T) {
	for _, c := range []struct {
		status       int
		header, body string
		want         peer.Failure
	}{
		{429, "55225", `{"retry_after":55.25}`, peer.Failure{Verdict: peer.Busy, RetryAfter: 55250 * time.Millisecond}},
		{429, "", `{"ok":false,"parameters":{"retry_after":7}}`, peer.Failure{Verdict: peer.Busy, RetryAfter: 7 * time.Second}},
		{429, "3", `{"retry_after":"soon"}`, peer.Failure{Verdict: peer.Busy, RetryAfter: 3 * time.Second}},
		{429, "", `{"retry_after":1e300}`, peer.Failure{Verdict: peer.Busy, RetryAfter: time.Hour}},
		{429, "-1", "", peer.Failure{Verdict: peer.Busy}},
		{503, "86400", "", peer.Failure{Verdict: peer.Busy, RetryAfter: time.Hour}},
		{502, "", "", peer.Failure{}},
		{401, "", "", peer.Failure{Verdict: peer.Locked}},
		{400, "", "", peer.Failure{Verdict: peer.Refused}},
	} {
		if got := peer.OfHTTP(c.status, http.Header{"Retry-After": {c.header}}, []byte(c.body)); got != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

func TestOfSMTP(t *testing.T) {
	for _, c := range []struct {
		code int
		text string
		want peer.Verdict
	}{
		{550, "5.4.5 Daily user sending limit exceeded", peer.Busy},
		{432, "4.3.2 Concurrent connections limit exceeded", peer.Busy},
		{554, "5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException", peer.Down},
		{535, "5.7.8 Authentication credentials invalid", peer.Locked},
		{552, "5.3.4 Message too big", peer.Refused},
		{554, "content rejected", peer.Refused},
	} {
		if got := peer.OfSMTP(c.code, c.text, true).Verdict; got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
