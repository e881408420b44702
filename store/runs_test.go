package store

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/internal/litedb"
)

func batch(name string, until int64) futago.RunBatch {
	return futago.RunBatch{
		Name: name, StartBefore: time.Unix(until, 0).UTC(), OrderedAt: time.Unix(1, 0).UTC(), OrderedBy: "mai",
		Order: futago.RunOrder{Command: "sh", Script: "echo " + name, Env: map[string]string{"A": "b"}, KeepOutput: 9},
	}
}

func names(list []futago.Run) (out []string) {
	for _, r := range list {
		out = append(out, r.Name)
	}
	return out
}

// TestStore_Runs follows runs from the order to their removal.
func TestStore_Runs(t *testing.T) {
	s := open(t, t.TempDir())
	ctx := t.Context()
	first := futago.RunID(5, 0)
	write(t, s, Applied{Index: 5, NextEvent: 1}, func(tx *Tx) error {
		return errors.Join(
			tx.InsertRuns(first, batch("one", 100), []futago.FacilityID{"web1", "web2", "db"}),
			tx.InsertRuns(first+3, batch("two", 50), []futago.FacilityID{"web1"}),
		)
	})
	want := futago.Run{ID: first + 1, Name: "one:web2", Facility: "web2", State: futago.RunStateOrdered, Batch: batch("one", 100)}
	want.Batch.First = first
	got, err := s.Run(ctx, "one:web2")
	if d := cmp.Diff(want, got); d != "" || err != nil {
		t.Fatal(err, d)
	}
	want.State = futago.RunStateEnded
	want.RunRecord = futago.RunRecord{
		Request: "r", Instance: "i", GrantedAt: time.Unix(60, 0).UTC(), EndedAt: time.Unix(70, 5).UTC(),
		Stop:     &futago.RunStop{ID: 9, At: time.Unix(65, 0).UTC(), By: "mai"},
		Result:   &futago.RunResult{Run: want.Name, End: futago.RunSignalled, Signal: "KILL", Stdout: futago.Output{Size: 70_000, Tail: []byte("a\x00\xff")}},
		Evidence: &futago.RunResult{Run: want.Name, End: futago.RunExited, Stderr: futago.Output{Size: 2, Tail: []byte("no")}},
	}
	write(t, s, Applied{Index: 6, NextEvent: 1}, func(tx *Tx) error {
		if err := tx.PutRun(&want); err != nil {
			return err
		}
		if r, found, err := tx.Run("one:web2"); err != nil || !found || !cmp.Equal(r, want) {
			t.Errorf("inside: %v %v %s", found, err, cmp.Diff(want, r))
		}
		open, err := tx.OpenRuns("one")
		if !slices.Equal(open, []string{"one:web1", "one:db"}) {
			t.Errorf("open are %v", open)
		}
		return err
	})
	if got, err = s.Run(ctx, "one:web2"); err != nil || !cmp.Equal(want, got) {
		t.Fatal(err, cmp.Diff(want, got))
	}
	for _, name := range []string{"one", "one:web3", "two:db", ":", ""} {
		_, err := s.Run(ctx, name)
		wantCode(t, err, futago.CodeNotFound)
	}
	for _, tt := range []struct {
		q    futago.RunQuery
		want []string
		next uint64
	}{
		{futago.RunQuery{}, []string{"two:web1", "one:db", "one:web2", "one:web1"}, 0},
		{futago.RunQuery{Limit: 2}, []string{"two:web1", "one:db"}, first + 2},
		{futago.RunQuery{Limit: 2, Before: first + 2}, []string{"one:web2", "one:web1"}, 0},
		{futago.RunQuery{Batch: "one"}, []string{"one:db", "one:web2", "one:web1"}, 0},
		{futago.RunQuery{Facility: "web1"}, []string{"two:web1", "one:web1"}, 0},
		{futago.RunQuery{State: futago.RunStateEnded}, []string{"one:web2"}, 0},
		{futago.RunQuery{State: futago.RunStateOrdered, Batch: "one"}, []string{"one:db", "one:web1"}, 0},
		{futago.RunQuery{State: "unheard of"}, nil, 0},
	} {
		p, err := s.Runs(ctx, tt.q)
		if err != nil || !slices.Equal(names(p.Runs), tt.want) || p.Next != tt.next {
			t.Errorf("%+v: %v next %d, %v", tt.q, names(p.Runs), p.Next, err)
		}
		for _, r := range p.Runs {
			if r.Batch.Order.Script != "" || r.Result != nil && r.Result.Stdout.Tail != nil {
				t.Errorf("a list has the long parts of %s", r.Name)
			}
		}
	}
	// What is due, and what is removed; a batch goes with its last run.
	if due, err := s.RunsDue(ctx, time.Unix(49, 0), time.Unix(70, 5)); due || err != nil {
		t.Errorf("due too early, %v", err)
	}
	for _, at := range [][2]time.Time{{time.Unix(50, 0), {}}, {{}, time.Unix(70, 6)}} {
		if due, err := s.RunsDue(ctx, at[0], at[1]); !due || err != nil {
			t.Errorf("not due at %v, %v", at, err)
		}
	}
	write(t, s, Applied{Index: 7, NextEvent: 1}, func(tx *Tx) error {
		due, err := tx.DueRuns(time.Unix(200, 0), 3)
		if !slices.Equal(due, []string{"two:web1", "one:web1", "one:db"}) {
			t.Errorf("due are %v", due)
		}
		return errors.Join(err, tx.DeleteRuns(time.Unix(70, 6), 10))
	})
	if p, err := s.Runs(ctx, futago.RunQuery{Batch: "one"}); err != nil || len(p.Runs) != 2 {
		t.Errorf("%v are left, %v", names(p.Runs), err)
	}
	write(t, s, Applied{Index: 8, NextEvent: 1}, func(tx *Tx) error {
		for _, n := range []string{"one:web1", "one:db"} {
			r, _, err := tx.Run(n)
			r.State = futago.RunStateExpired
			if err := errors.Join(err, tx.PutRun(&r)); err != nil {
				return err
			}
		}
		if err := tx.DeleteRuns(time.Unix(1, 0), 1); err != nil { // it ended at no time
			return err
		}
		if used, err := tx.HasRunBatch("one"); !used || err != nil {
			t.Errorf("the batch went too early, %v", err)
		}
		return tx.DeleteRuns(time.Unix(1, 0), 10)
	})
	write(t, s, Applied{Index: 9, NextEvent: 1}, func(tx *Tx) error {
		used, err := tx.HasRunBatch("one")
		if used {
			t.Error("a batch without runs is left")
		}
		return err
	})
}

func TestStore_Topics(t *testing.T) {
	s := open(t, t.TempDir())
	long := batch("long", 100)
	long.Order.Script = strings.Repeat("x", topicBytes*2/3)
	write(t, s, Applied{Index: 2, NextEvent: 1}, func(tx *Tx) error {
		err := errors.Join(
			tx.InsertRuns(futago.RunID(2, 0), batch("b", 100), []futago.FacilityID{"n", "m"}),
			tx.InsertRuns(futago.RunID(2, 2), long, []futago.FacilityID{"n", "m"}),
		)
		r, _, err2 := tx.Run("b:m")
		r.State, r.Stop = futago.RunStateGranted, &futago.RunStop{ID: futago.RunID(3, 1)}
		return errors.Join(err, err2, tx.PutRun(&r))
	})
	ids := []uint64{futago.RunID(2, 0), futago.RunID(2, 1), futago.RunID(2, 2), futago.RunID(2, 3), futago.RunID(9, 9)}
	list, err := s.Topics(t.Context(), ids)
	if err != nil || len(list) != 3 {
		t.Fatalf("%d topics, %v", len(list), err)
	}
	order := batch("b", 100).Order
	order.Run = "b:n"
	want := []futago.Topic{
		{Number: "2.0", Facility: "n", Run: &order},
		{Number: "3.1", Facility: "m", Stop: &futago.StopOrder{Run: "b:m"}},
	}
	if d := cmp.Diff(want, list[:2]); d != "" || list[2].Run.Script != long.Order.Script {
		t.Error(d)
	}
	if list, err = s.Topics(t.Context(), ids[3:]); err != nil || len(list) != 1 {
		t.Errorf("the rest: %d topics, %v", len(list), err)
	}
	var open []uint64
	if err := s.EachOpenRun(t.Context(), func(r *futago.Run) { open = append(open, r.ID) }); err != nil || !slices.Equal(open, ids[:4]) {
		t.Errorf("%v, %v", open, err)
	}
}

// TestStore_RunsAreChecked: the digest and the check see each part of a run, and damage to it.
func TestStore_RunsAreChecked(t *testing.T) {
	s := open(t, t.TempDir())
	write(t, s, Applied{Index: 2, NextEvent: 1}, func(tx *Tx) error {
		return tx.InsertRuns(futago.RunID(2, 0), batch("b", 100), []futago.FacilityID{"n"})
	})
	_, before := digestOf(t, s)
	write(t, s, Applied{Index: 3, NextEvent: 1}, func(tx *Tx) error {
		r, _, err := tx.Run("b:n")
		r.Result = &futago.RunResult{Stdout: futago.Output{Tail: []byte("x")}}
		return errors.Join(err, tx.PutRun(&r))
	})
	if _, after := digestOf(t, s); after == before {
		t.Error("the digest does not see output")
	}
	wantDamageSeen(t, s,
		"UPDATE runs SET output = x'0179000000'", "UPDATE runs SET state = 2", "UPDATE runs SET doc = '{}'", "UPDATE runs SET facility = 'm'",
		"UPDATE runs SET batch = 7", "UPDATE run_batches SET script = x'00'", "UPDATE run_batches SET name = 'c'", "DELETE FROM run_batches",
	)
}

// wantDamageSeen does each damage to a copy of the database, which [Check] must see.
func wantDamageSeen(t *testing.T, s *Store, damages ...string) {
	t.Helper()
	for _, damage := range damages {
		path := fmt.Sprint(t.TempDir(), "/copy.db")
		if _, err := s.Backup(t.Context(), path); err != nil {
			t.Fatal(err)
		}
		if err := Check(t.Context(), path); err != nil {
			t.Fatal(err)
		}
		c, err := litedb.Open(path, litedb.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(c.Script(damage), c.Close()); err != nil {
			t.Fatal(err)
		}
		if err := Check(t.Context(), path); futago.CodeOf(err) != futago.CodeCorrupt {
			t.Errorf("%s: %v", damage, err)
		}
	}
}

// TestStore_RunQueriesUseIndexes: none of these may read all runs.
func TestStore_RunQueriesUseIndexes(t *testing.T) {
	s := open(t, t.TempDir())
	c, err := litedb.Open(s.Path(), litedb.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	values := strings.NewReplacer("?1", "1", "?2", "1", "?", "1")
	for what, sql := range map[string]string{
		"by name":   runByName,
		"open":      "SELECT 1" + runsBatched + "WHERE b.name = ? AND +" + openRun + " ORDER BY r.number",
		"due":       "SELECT 1" + runsBatched + "WHERE r.state = 0 AND r.at <= ? ORDER BY r.at, r.number LIMIT ?",
		"old":       "SELECT 1 FROM runs r WHERE " + overRun + " AND r.at < ? ORDER BY r.state, r.at, r.number LIMIT ?",
		"topics":    "SELECT 1" + runsBatched + "WHERE " + openRun + " ORDER BY r.number",
		"batch":     "SELECT 1" + runsBatched + "WHERE r.number < ? AND b.name = ? ORDER BY r.number DESC LIMIT ?",
		"node":      "SELECT 1" + runsBatched + "WHERE r.number < ? AND r.facility = ? ORDER BY r.number DESC LIMIT ?",
		"all pages": "SELECT 1" + runsBatched + "WHERE r.number < ? ORDER BY r.number DESC LIMIT ?",
	} {
		var plan []string
		if err := c.Query(t.Context(), func(r litedb.Row) error { plan = append(plan, r.Text(3)); return nil }, "EXPLAIN QUERY PLAN "+values.Replace(sql)); err != nil {
			t.Fatal(err)
		}
		text := strings.Join(plan, "; ")
		t.Logf("%s: %s", what, text)
		if strings.Contains(text, "SCAN") || what != "topics" && strings.Contains(text, "TEMP B-TREE") {
			t.Errorf("%s: %s", what, text)
		}
	}
}
