package replicatest

import (
	"bytes"
	"compress/gzip"
	_ "embed"
	"io"
	"os"
)

//go:embed testdata/0.3.0.db.gz
var stored []byte

// Stored writes the database of a cluster of release 0.3.0, at cluster version 3. It has:
//
//   - the node web1, and the route "all" to the channel "ops", which was told of every alert;
//   - a session of unit night (a, b, c) for 2026-12-01, in which a found TOTAL=42, b failed and c did not run;
//   - a failed session of unit load, with trigger.file=a.csv;
//   - two sessions of unit half (a, ask, c) that wait for the approval ask;
//   - the event trigger "missed", whose limit has skipped a start of half;
//   - the group "broken", whose start has failed, and the group "sick", whose monitor db has failed;
//   - the open alerts of all these.
//
// To write it again, run go test ./integration/internal/upgrade -run StoreCluster -store-cluster build.
func Stored(path string) error {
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
