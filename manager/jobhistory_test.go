package manager_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/manager"
)

func TestJobHistoryIsKeptForYears(t *testing.T) {
	admin := newAdmin(t)
	admin.do(200, "PUT", "retention-policies/default", `{"name":"default","runs":{"days":1,"session_days":1000}}`)
	admin.do(200, "PUT", "jobs/u", `{"id":"u","jobs":[{"id":"a","skip":true,"approval":{"question":"q"}}]}`)
	kept := time.Now().UTC().AddDate(0, 0, -999)
	for _, at := range []time.Time{kept, kept.AddDate(0, 0, -2)} {
		admin.s.must(manager.StartInThePast(t.Context(), admin.s.running[admin.at].in.Load().m, "u", at))
	}
	admin.s.eventually("only the older session expires", func() error {
		if csv, _ := admin.do(200, "GET", "sessions.csv", ""); strings.Count(csv, ",'=test,") != 1 || !strings.Contains(csv, kept.Format(time.DateOnly)) {
			return fmt.Errorf("got %s", csv)
		}
		return nil
	})
}
