package integration_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/recovery/replay"
)

// What docs/guide/third-vote.md says under "Two histories": one manager works alone and
// dies, the other one is made to go on without it, and what the first one had is
// brought in afterwards, when a new manager has taken its place already.
func TestOperator_TwoHistories(t *testing.T) {
	t.Parallel()
	s := newSite(t, rig.Options{})
	l := s.leads()
	shared := s.send()
	s.only(l, shared, "a", "b")
	s.AwaitFull(20 * time.Second)

	s.must(s.Lab.Cut("a", "b"))
	lost, other, written := s.oneGoesOn(15 * time.Second)
	both, alone, missed := s.send(), s.send(lost), s.send(other)
	s.only(lost, both, lost)
	s.only(lost, alone, lost)
	s.kill(lost)
	// Once more without a vote: what it receives stays in its spool.
	s.must(s.Lab.Cut(lost, "w"))
	s.start(lost)
	s.Ready(lost)
	unrecorded := s.send(lost)
	s.require(10*time.Second, "the trap in the spool of "+lost, func() error {
		l, err := s.local(lost)
		if err == nil && l.Spool.Appended != 1 {
			err = fmt.Errorf("%+v", l.Spool)
		}
		return err
	})
	s.stop(lost, other)
	s.must(s.Lab.HealAll())

	t.Log(s.run(other, "seize", "--yes", "--dir", s.Path(other)))
	s.start(other)
	value := s.writes(other)
	s.only(other, both, other)

	// Redundancy first; the old directory can wait.
	moved := filepath.Join(s.Lab.Dir(), "lost")
	s.must(os.Rename(s.Path(lost), moved))
	s.Join(lost, other)
	s.start(lost)
	s.AwaitFull(30 * time.Second)

	var dry, done replay.Report
	s.must(json.Unmarshal([]byte(s.run(lost, "replay", moved, "--dir", s.Path(lost), "-o", "json")), &dry))
	// Its own reports are events too: that it went on alone, say.
	if dry.Replay.New < 2 || dry.Replay.Known != 1 || !dry.DryRun {
		t.Errorf("dry run: %+v", dry.Replay)
	}
	if found, err := s.with(other, alone); err != nil || len(found) != 0 {
		t.Errorf("a dry run brought it in: %v, %v", found, err)
	}
	s.must(json.Unmarshal([]byte(s.run(lost, "replay", moved, "--dir", s.Path(lost), "--yes", "-o", "json")), &done))
	if done.Replay.New != dry.Replay.New || done.Replay.Known != 1 || !done.Replay.Ended {
		t.Errorf("%+v after a dry run of %+v", done.Replay, dry.Replay)
	}
	t.Log(s.run(lost, "replay", moved, "--dir", s.Path(lost), "--yes")) // changes nothing

	for _, host := range []string{"a", "b"} {
		s.only(host, shared, "a", "b")
		if e := s.only(host, both, "a", "b"); e.Reason != futago.ReasonPaired || e.Replayed.IsZero() {
			t.Errorf("an event that the cluster had: %+v", e)
		}
		for _, text := range []string{alone, unrecorded} {
			if e := s.only(host, text, lost); e.Reason != futago.ReasonReplayed || e.Replayed.IsZero() {
				t.Errorf("an event that it had not: %+v", e)
			}
		}
		if e := s.only(host, missed, other); !e.Replayed.IsZero() {
			t.Errorf("an event of its own: %+v", e)
		}
	}
	s.holds(s.leads(), value)
	report, err := os.ReadFile(done.Files[1])
	s.must(err)
	if !strings.Contains(string(report), strings.TrimSuffix(written, "/32")) {
		t.Errorf("the report lacks what was written alone, %s:\n%s", written, report)
	}
	s.only(other, done.Files[1], lost) // the summary says where it is

	// That directory is of no more use for a manager.
	if out, err := s.Run(lost, "seize", "--yes", "--dir", moved); err == nil || !strings.Contains(err.Error(), "imported into the cluster") {
		t.Errorf("%s, %v", out, err)
	}
	s.same()
}
