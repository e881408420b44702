package upgrade

import (
	"fmt"
	"os"
	"path"
	"regexp"

	"github.com/futago/futago"
	"github.com/futago/futago/cluster"
	"github.com/futago/futago/cluster/link"
	"github.com/futago/futago/config"
	"github.com/futago/futago/groups/report"
	"github.com/futago/futago/internal/failover/mirror"
)

// giveOwnValues adds three web sites: one with the shared values, one with its own, and a paused one.
func (s *site) giveOwnValues(bin, url string) {
	for _, command := range []string{
		"monitor add web-site wiki --url " + url + "/wiki",
		"monitor add web-site store --url " + url + "/store --set contains=Checkout --set every=10s",
		"monitor add web-site blog --url " + url + "/blog --set contains=Posts",
		"monitor pause web-site blog",
	} {
		s.run(bin, command+" --dir a")
	}
}

// issueCallURL creates a call monitor, calls it once, and returns the secret of its URL.
func (s *site) issueCallURL(bin string) string {
	s.write("call.yaml", "{name: backup, on: db1, call: {period: 24h}}")
	s.run(bin, "monitor set call.yaml --dir a")
	url := regexp.MustCompile(`https://\S+`).FindString(s.run(bin, "monitor url backup --dir a"))
	s.run("curl", "-fsS --noproxy * --cacert a/pki/ca.crt "+url)
	return path.Base(url)
}

// leaveFilesWaiting gives three files to a trigger that may start one session a day.
func (s *site) leaveFilesWaiting(bin string) {
	s.must(os.Mkdir(s.path("orders"), 0o700))
	s.write("order.yaml", "{id: order, jobs: [{id: a, on: web1, run: {command: 'true'}}]}")
	s.write("orders.yaml", fmt.Sprintf("{name: orders, start: {unit: order}, limit: {sessions: 1, within: 24h}, file: {on: web1, path: %q, settled: 1s}}", s.path("orders/*")))
	s.run(bin, "jobs set order.yaml --dir a")
	s.run(bin, "trigger set orders.yaml --dir a")
	s.until("2 paths watched", bin, "agent status --config agent.toml")
	s.write("orders/1.txt", "1")
	s.until("order", bin, "sessions --dir a")
	s.write("orders/2.txt", "2")
	s.until("2.txt", bin, "job owed --dir a")
	s.write("orders/3.txt", "3")
}

// recordMirror has the leader record that b's copy of a mirror is outdated. The test reports
// in place of host a's futago-groups, which would need DRBD.
func (s *site) recordMirror(bin string) {
	s.write("files.yaml", "{name: files, hosts: [a, b], resources: [{name: mirror, drbd: {resource: data}}]}")
	s.run(bin, "groups set files.yaml --dir a")
	s.must(s.client("a").OperateGroup(s.t.Context(), "files", "", futago.GroupWord{Verb: "stop"}))
	cfg, err := config.Load(s.path("a.toml"))
	s.must(err)
	dir, err := cluster.OpenShared(s.path("a"))
	s.must(err)
	dialer := link.NewDialer(dir.Node().ClusterID, dir.Keys(), nil)
	for member, at := range dir.Node().Members {
		dialer.SetAddress(member, at.Cluster)
	}
	leader := report.New(report.Options{Dialer: dialer, Member: futago.MemberA, Timers: cfg.Timing.Timers()})
	defer leader.Close()
	ahead := futago.MirrorCopy{Resource: "data", Role: mirror.Secondary, Disk: mirror.UpToDate, PeerDisk: mirror.Inconsistent, Connection: mirror.Connected}
	r := futago.GroupReport{Host: futago.MemberA, Instance: "test", Groups: []futago.GroupOnHost{{Group: "files", Phase: futago.GroupStopped, Mirror: ahead}}}
	s.eventually(func() error {
		orders, _, err := leader.Report(s.t.Context(), r)
		if err != nil {
			return err
		}
		r.Seen = orders.Revision
		order := orders.Groups[0]
		r.Groups[0].Mirror.Grant = order.Grant
		r.Groups[0].Mirror.Version = order.Mirror.Version
		if order.Mirror.Outdated != futago.MemberB {
			return fmt.Errorf("b's copy is not marked in %+v under grant %d", order.Mirror, order.Grant)
		}
		return nil
	})
}
