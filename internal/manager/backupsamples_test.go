package manager_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// The leader holds back the samples of its own checks. A backup of the standby has them all the same.
func TestBackupHasHeldSamples(t *testing.T) {
	tier.Lab(t)
	admin := newAdmin(t)
	s := admin.s
	web := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer web.Close()
	admin.do(200, "PUT", "nodes/n1", `{"id":"n1","platform":"linux"}`)
	time.Sleep(time.Until(time.Now().Truncate(5 * time.Second).Add(5500 * time.Millisecond))) // just after a commit
	s.setMonitor(admin.at, "page", `"http":{"url":%q}`, web.URL)
	s.awaitReply(admin.at, "/monitor-status?monitor=page", `"latency_ms"`)
	file, at := s.backup(admin.at.Peer(), passphrase), time.Now()
	for _, id := range []futago.MemberID{futago.MemberA, futago.MemberB} {
		s.mustStop(id)
		s.must(os.Rename(s.dir(id), s.dir(id)+".old"))
	}
	s.must(s.restore(file, nil))
	s.start(futago.MemberA)
	s.eventually("the new manager works", func() error { return s.custom(futago.MemberA, "anew") })
	s.awaitQuery(futago.MemberA, fmt.Sprintf(`monitor_up{monitor="page"} @ %.3f`, float64(at.UnixMilli())/1000), "1")
}
