package monitoring_test

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

func TestUnmounted(t *testing.T) {
	const storage, path = "snmp: {table: storage}", "disk: {path: /d}"
	for name, c := range map[string]struct{ check, results, want string }{
		"by SNMP":          {storage, "/,/d|/|/|/,/d", "|/d critical||/d ok"},
		"by an agent":      {"disk: {}", "/,/var/lib/docker|/", "|/var/lib/docker critical"},
		"by WinRM":         {"windows_resource: {type: disk}", "C:,D:|C:", "|D: critical"},
		"the only one":     {storage + ", allow_empty: true, include: ^/d", "/,/d|/", "|/d critical"},
		"resolved":         {storage, "/,/d|/|resolve|/|/", "|/d critical|/d removed|"},
		"another label":    {storage, `D:\ Label:a|D:\ Label:b`, "|"},
		"not a disk check": {"snmp: {walk: 1.3}", "/,/d|/", "|"},
		"transient": {
			storage, "/,/run/user/0,/media/a,/run/media/u/a,/snap/core/1,/srv/docker/overlay2/1/merged,/var/lib/kubelet/pods/1,/dev/shm,Swap,/ #2|/", "|",
		},
		"a path":            {path, "mount|directory|mount", "|/d critical|/d ok"},
		"a resolved path":   {path, "mount|directory|resolve|directory|directory", "|/d critical|/d ok|"},
		"another cause":     {path, "mount|read-only|resolve|directory", "|/d critical|/d critical"},
		"a group's mount":   {path, "transient|directory|transient", "||"},
		"read-only":         {path, "mount|read-only|read-only|mount", "|/d critical||/d ok"},
		"a plain directory": {path, "/d|directory|adopt|directory", "||/d ok"},
	} {
		p := monitoring.NewPolicy(monitoringtest.Parse(t, c.check))
		var s monitoring.State
		var got []string
		for step := range strings.SplitSeq(c.results, "|") {
			var r monitoring.Result
			switch step {
			case "resolve":
				s.Reconcile(func(string, alert.Concern) bool { return false })
				continue
			case "adopt":
				s.Adopt(p, &alert.Alert{Key: "/d", Concern: alert.Failure, Priority: alert.Warning})
				continue
			case "mount", "read-only", "directory":
				r = monitoring.Result{{Key: "/d", MountPoint: new(step != "directory"), ReadOnly: step == "read-only"}}
			case "transient":
				r = monitoring.Result{{Key: "/d", MountPoint: new(true), Transient: true}}
			default:
				for key := range strings.SplitSeq(step, ",") {
					r = append(r, monitoring.Item{Key: key})
				}
			}
			var changes []string
			for _, v := range s.Observe(p, p.Select(r)) {
				changes = append(changes, v.Key+" "+string(v.Priority))
			}
			got = append(got, strings.Join(changes, ","))
		}
		if got := strings.Join(got, "|"); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
