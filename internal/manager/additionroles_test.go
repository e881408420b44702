package manager_test

import (
	"fmt"
	"testing"

	"github.com/futago/futago/internal/test/tier"
)

func TestCustomRoleAddsAJobWithinItsLimits(t *testing.T) {
	tier.Long(t)
	admin := newAdmin(t)
	admin.await("status", newestVersion)
	admin.do(200, "PUT", "nodes/own", `{"id":"own","platform":"linux"}`)
	admin.do(200, "PUT", "nodes/theirs", `{"id":"theirs","platform":"linux"}`)
	const limits = `"scopes":["own"],"units":["team-*"]`
	scheduler := admin.withRole("scheduler", `"permissions":{"jobs":"write","triggers":"write"},`+limits)
	author := admin.withRole("author", `"permissions":{"jobs":"write"},`+limits)
	addition := func(name, on string) string {
		return fmt.Sprintf(`{"name":%q,"on":%q,"command":"true","cron":"0 2 1 7 *"}`, name, on)
	}
	author.do(403, "POST", "job-additions", addition("team-a", "own"))
	scheduler.do(403, "POST", "job-additions", addition("team-a", "theirs"))
	scheduler.do(403, "POST", "job-additions", addition("payroll", "own"))
	admin.do(404, "GET", "jobs/team-a", "")
	scheduler.do(200, "POST", "job-additions", addition("team-a", "own"))
	admin.stores("triggers/team-a", "0 2 1 7 *")
}
