package replicatest

import (
	"bytes"
	"compress/gzip"
	"embed"
	"io"
	"os"
)

//go:embed testdata/*.db.gz testdata/*.call
var databases embed.FS

// Stored is a cluster's database that a release has written. Each has:
//
//   - the node web1, and the route "all" to the channel "ops", which was told of every alert of jobs and groups;
//   - a session of unit night (a, b, c) for 2026-12-01, in which a found TOTAL=42, b failed and c did not run;
//   - a failed session of unit load, with trigger.file=a.csv;
//   - two sessions of unit half (a, ask, c) that wait for the approval ask;
//   - the event trigger "missed", whose limit has skipped a start of half;
//   - the group "broken", whose start has failed, and the group "sick", whose monitor db has failed;
//   - the open alerts of all these.
//
// CONTRIBUTING.md says how to write that of the latest release.
type Stored string

const (
	// StoredV3 is at cluster version 3.
	StoredV3 Stored = "0.3.0"
	// StoredV4 is at cluster version 4. It also has:
	//
	//   - unit daily, which is complete for 2026-12-01 to 2026-12-03;
	//   - the group "web", which runs on host a;
	//   - the file trigger "in", which has started unit take for first.csv on web1;
	//   - the log monitor "app", which has reported "line-first" from web1 (the offset is the agent's);
	//   - the template linux-host on node db1, on db2 with disk_warning=70, and on the scope OSAKA with db3;
	//   - the site's own template "shop" on db1, with port=9.
	StoredV4 Stored = "0.4.0"
	// StoredV5 is at cluster version 5. It has all that, but the nodes' own values are uses of the
	// shared monitors. It also has:
	//
	//   - the template web-site on wiki, on store with contains=Checkout and every=10s, and paused on blog with contains=Posts;
	//   - the call monitor "backup" on db1, which was called once with [Stored.CallSecret];
	//   - the file trigger "orders", which has consumed 1.txt on web1, and whose limit keeps 2.txt waiting;
	//   - the group "kept", which is held on host a;
	//   - the stopped group "files", whose mirror "data" is outdated on host b.
	StoredV5 Stored = "0.5.0"
	// StoredV6 is at cluster version 6. It has all that, and:
	//
	//   - a second waiting file of "orders", 3.txt;
	//   - the template ssh on h1, and its copy "our-ssh" with port 2222, which was then added to h2;
	//   - three edits of linux-host's monitors: linux-cpu runs every 5 minutes, linux-disk has an
	//     override for /backup, and linux-network is disabled;
	//   - on app1, the critical alert of the TCP check "closed", and the warning of the HTTP check "slow" about latency_ms;
	//   - the alerts of the event rule "slot" with the keys 1 and 2, which "slot N up" clears;
	//   - the pair "fs" of fs1 and fs2, with the stopped group "share";
	//   - a session of unit paused (ask, b) that an operator has held.
	StoredV6 Stored = "0.6.0"
	// StoredV7 is at cluster version 7. It has all that, and:
	//
	//   - the template shop on h3 and h4. h3 is exempt from shop-port, and its copy checks port 10;
	//   - the site's scope nginx with h5, which the job rotate uses. The template nginx has added h6 to it;
	//   - the template snmp-switch on sw1, whose port eth2 has lost its link, and the pack "standard".
	//     The monitor switch-ports and the rule standard-link each have an alert for that port;
	//   - an open session of unit dump (a, ask, c), in which a found FILE=shop.sql, and ask waits for its approval.
	StoredV7 Stored = "0.7.0"
	// StoredV8 is at cluster version 8. It has all that, but h3 is not exempt, and the template nginx has left the site's scope alone.
	// It also has a use of the template shop on db1 with the name "second" and port=12.
	StoredV8 Stored = "0.8.0"
)

// CallSecret returns the last part of the call URL, of which the database has only a hash.
// It is empty before [StoredV5].
func (s Stored) CallSecret() string {
	secret, _ := databases.ReadFile("testdata/" + string(s) + ".call")
	return string(secret)
}

// Write writes the database to a file.
func (s Stored) Write(path string) error {
	stored, err := databases.ReadFile("testdata/" + string(s) + ".db.gz")
	if err != nil {
		return err
	}
	r, err := gzip.NewReader(bytes.NewReader(stored))
	if err != nil {
		return err
	}
	data, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	return os.WriteFile(path, data, 0o600)
}
