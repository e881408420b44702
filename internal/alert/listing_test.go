package alert_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/record/recordtest"
)

func oneOf[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func minute(n int) time.Time { return time.Date(2027, 1, 4, 8, n, 0, 0, time.UTC) }

// storeRandom stores alerts whose keys and labels imitate the fields that readers search for.
func storeRandom(t *testing.T, r *rand.Rand, log record.Log) (all []alert.Alert) {
	t.Helper()
	var b record.Batch
	for id := range uint64(600) {
		start := r.IntN(60)
		decoy := minute(r.IntN(60)).Format(time.RFC3339)
		a := alert.Alert{
			ID:     id + 1,
			Source: oneOf(r, alert.FromRule, alert.FromSystem), Name: oneOf(r, "x", "y"), Node: oneOf(r, "a", "b"), Key: `\","message":"`,
			Priority: oneOf(r, alert.Warning, alert.Critical),
			Labels:   map[string]string{"source": "system", "message": "", "at": decoy, "since": decoy, "changed_at": "never"},
			Since:    minute(start), ChangedAt: minute(start + r.IntN(20)),
		}
		a.History = []alert.Entry{{At: a.Since}, {At: a.ChangedAt}}
		class := alert.Live
		if r.IntN(2) == 0 {
			a.Problem = &alert.Problem{Priority: a.Priority}
			a.Priority = alert.OK
			class = oneOf(r, alert.Live, alert.Archive, alert.Archive, alert.Archive)
		}
		if err := class.Put(&b, alert.DocName(a.ID), a); err != nil {
			t.Fatal(err)
		}
		all = append(all, a)
	}
	if err := log.Write(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	return all
}

func TestPagesHaveWhatTheQuerySelects(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 0))
	var log recordtest.Memory
	all := storeRandom(t, r, &log)
	slices.SortFunc(all, func(a, b alert.Alert) int {
		return cmp.Or(b.Priority.Rank()-a.Priority.Rank(), cmp.Compare(b.ID, a.ID))
	})
	nodes := node.New([]futago.Node{{ID: "a"}, {ID: "b"}}, nil)
	for range 40 {
		q := alert.Query{
			Resolved: r.IntN(2) == 0, On: oneOf(r, "", "a"), Name: oneOf(r, "", "x"), Priority: oneOf(r, "", alert.Warning), Limit: 20 + r.IntN(50),
			From: minute(r.IntN(30)), To: minute(30 + r.IntN(60)), ActiveFrom: oneOf(r, time.Time{}, minute(25)),
		}
		var got, want []uint64
		for _, a := range all {
			priority := a.LastProblem().Priority
			matches := cmp.Or(q.On, a.Node) == a.Node && cmp.Or(q.Name, a.Name) == a.Name && cmp.Or(q.Priority, priority) == priority
			lasted := a.Open() || !a.ChangedAt.Before(q.From)
			active := slices.ContainsFunc(a.History, func(e alert.Entry) bool { return !e.At.Before(q.ActiveFrom) && e.At.Before(q.To) })
			if a.Open() != q.Resolved && matches && lasted && active {
				want = append(want, a.ID)
			}
		}
		for more := true; more; more = q.Cursor != 0 {
			page := must(alert.List(t.Context(), &log, nodes, q, nil))
			for _, a := range page.Alerts {
				got = append(got, a.ID)
			}
			q.Cursor = page.Next
		}
		if !slices.Equal(got, want) {
			t.Fatalf("%+v: got %v, want %v", q, got, want)
		}
	}
}

func TestEachOpenSelectsBySourceAndName(t *testing.T) {
	var log recordtest.Memory
	var got, want []uint64
	for _, a := range storeRandom(t, rand.New(rand.NewPCG(2, 0)), &log) {
		if a.Open() && a.Source == alert.FromSystem && a.Name == "x" {
			want = append(want, a.ID)
		}
	}
	err := alert.EachOpen(t.Context(), &log, alert.FromSystem, []string{"x"}, func(a *alert.Alert) { got = append(got, a.ID) })
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v and %v, want %v", got, err, want)
	}
}

// The alerts that no reader wants have a count that cannot be decoded.
func TestReadersDecodeOnlyTheirAlerts(t *testing.T) {
	const stored = `{"id":%d,"source":"system","name":%q,"priority":%q,"message":"","count":%s}`
	var b record.Batch
	for id := uint64(1); id <= 500; id++ {
		doc := fmt.Appendf(nil, stored, id, "other", alert.Warning, "[]")
		if id%100 == 0 {
			doc = fmt.Appendf(nil, stored, id, "own", alert.Critical, "1")
		}
		b.Writes = append(b.Writes, record.Doc{Class: string(alert.Live), Name: alert.DocName(id), Value: doc})
	}
	var log recordtest.Memory
	if err := log.Write(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	page, err := alert.List(t.Context(), &log, node.New(nil, nil), alert.Query{Limit: 4}, nil)
	if err != nil || len(page.Alerts) != 4 {
		t.Errorf("the list has %d alerts, want 4; error: %v", len(page.Alerts), err)
	}
	visited := 0
	err = alert.EachOpen(t.Context(), &log, alert.FromSystem, []string{"own"}, func(*alert.Alert) { visited++ })
	if err != nil || visited != 5 {
		t.Errorf("visited %d alerts, want 5; error: %v", visited, err)
	}
}

// The old alerts are damaged, so reading one is an error.
func TestResolvedPageReadsNoOlderAlerts(t *testing.T) {
	var b record.Batch
	for id := uint64(1); id <= 600; id++ {
		doc := fmt.Appendf(nil, `{"id":%d,"priority":"ok","message":"","since":%q,"changed_at":%[2]q}`, id, minute(0).Format(time.RFC3339))
		if id < 300 {
			doc = []byte(`{"id":[]}`)
		}
		b.Writes = append(b.Writes, record.Doc{Class: string(alert.Archive), Name: alert.DocName(id), Value: doc})
	}
	var log recordtest.Memory
	if err := log.Write(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	for q, next := range map[alert.Query]uint64{{Resolved: true, Limit: 1}: 600, {Resolved: true, From: minute(0).AddDate(0, 2, 0)}: 0} {
		page, err := alert.List(t.Context(), &log, node.New(nil, nil), q, nil)
		if err != nil || len(page.Alerts) != q.Limit || page.Next != next {
			t.Errorf("%+v: got %+v, %v", q, page, err)
		}
	}
}

// Alerts are archived out of order, and expire, between the lists of one index.
func TestArchiveIndexFollowsTheStore(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 0))
	var log recordtest.Memory
	var revision uint64
	index := alert.ArchiveIndex{LiveRevision: func() uint64 { return revision }}
	var live, archive []uint64
	for step := range uint64(40) {
		revision++
		b := record.Batch{Step: step}
		for n := range uint64(30) {
			id := 30*step + n + 1
			live = append(live, id)
			_ = alert.Live.Put(&b, alert.DocName(id), alert.Alert{ID: id, Priority: alert.Warning})
		}
		live = slices.DeleteFunc(live, func(id uint64) bool {
			if r.IntN(6) > 0 {
				return false
			}
			archive = append(archive, id)
			alert.Live.Delete(&b, alert.DocName(id))
			return alert.Archive.Put(&b, alert.DocName(id), alert.Alert{ID: id, Priority: alert.OK}) == nil
		})
		slices.SortFunc(archive, func(a, b uint64) int { return cmp.Compare(b, a) })
		alert.Archive.Delete(&b, alert.DocName(archive[len(archive)-1]))
		archive = archive[:len(archive)-1]
		if err := log.Write(t.Context(), b); err != nil {
			t.Fatal(err)
		}
		if step < 15 { // so that the index begins with a part of the archive
			continue
		}
		for range 2 { // the second list finds the revision unchanged
			q := alert.Query{Resolved: true, Limit: oneOf(r, 1, 1, 100, 1000)}
			var got []uint64
			for _, a := range must(index.List(t.Context(), &log, node.New(nil, nil), q, nil)).Alerts {
				got = append(got, a.ID)
			}
			want := archive[:min(q.Limit, len(archive))]
			if !slices.Equal(got, want) {
				t.Fatalf("step %d: got %v, want %v", step, got, want)
			}
		}
	}
}

func TestRemovedNodeKeepsItsResolvedAlerts(t *testing.T) {
	var b record.Batch
	for id, node := range map[uint64]string{1: "gone", 2: "other"} {
		a := alert.Alert{ID: id, Since: minute(0), ChangedAt: minute(1)}
		a.Node, a.Priority = node, alert.Removed
		if err := alert.Archive.Put(&b, alert.DocName(id), a); err != nil {
			t.Fatal(err)
		}
	}
	var log recordtest.Memory
	if err := log.Write(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	for q, want := range map[alert.Query]int{{On: "gone"}: 1, {On: "gone", From: minute(9)}: 0, {On: "typo"}: 0} {
		q.Resolved = true
		page, err := alert.List(t.Context(), &log, node.New(nil, nil), q, nil)
		if len(page.Alerts) != want || (err != nil) != (q.On == "typo") {
			t.Errorf("%+v: got %+v, %v", q, page, err)
		}
	}
}

func TestListFollowsTheRevisionOfLiveAlerts(t *testing.T) {
	var log recordtest.Memory
	var revision uint64
	index := alert.ArchiveIndex{LiveRevision: func() uint64 { return revision }}
	nodes := node.New([]futago.Node{{ID: "a"}, {ID: "b"}}, nil)
	for _, step := range []struct {
		node, other string
		priority    alert.Priority
	}{{"a", "b", alert.Warning}, {"a", "b", alert.Critical}, {"b", "a", alert.Critical}} {
		b := record.Batch{Step: revision}
		_ = alert.Live.Put(&b, alert.DocName(1), alert.Alert{ID: 1, Node: step.node, Priority: step.priority})
		if err := log.Write(t.Context(), b); err != nil {
			t.Fatal(err)
		}
		revision++
		own := must(index.List(t.Context(), &log, nodes, alert.Query{On: step.node, OwnStatus: true}, nil))
		// The page of a quiet node needs no store.
		quiet := must(index.List(t.Context(), nil, nodes, alert.Query{On: step.other, OwnStatus: true}, nil))
		if len(own.Alerts) != 1 || own.Nodes[futago.FacilityID(step.node)] != step.priority || len(quiet.Alerts) != 0 {
			t.Errorf("%+v: got %+v and %+v", step, own, quiet)
		}
	}
}

// countedReads counts the documents that are read by name.
type countedReads struct {
	record.Reader
	live int
}

func (c *countedReads) Get(ctx context.Context, class, name string) (json.RawMessage, error) {
	if class == string(alert.Live) {
		c.live++
	}
	return c.Reader.Get(ctx, class, name)
}

func TestListDecodesAnOpenAlertOnce(t *testing.T) {
	var log recordtest.Memory
	reads := countedReads{Reader: &log}
	var index alert.ArchiveIndex
	var step uint64
	write := func(fill func(*record.Batch) error) {
		b := record.Batch{Step: step}
		if err := errors.Join(fill(&b), log.Write(t.Context(), b)); err != nil {
			t.Fatal(err)
		}
		step++
	}
	nodes := node.New(nil, nil)
	expect := func(status string, wantReads int) {
		t.Helper()
		reads.live = 0
		got := must(index.List(t.Context(), &reads, nodes, alert.Query{}, nil))
		fresh := must(alert.List(t.Context(), &log, nodes, alert.Query{}, nil))
		if !reflect.DeepEqual(got, fresh) || !strings.HasPrefix(got.Alerts[0].Status(), status) || reads.live != wantReads {
			t.Errorf("after %d reads: got %q in %+v, want %+v", reads.live, got.Alerts[0].Status(), got, fresh)
		}
		got.Alerts[0].Message = "replaced by the caller"
	}
	a := alert.Alert{ID: 1, Priority: alert.Critical, Notified: []alert.Notified{{Channel: "mail", Delivery: 1}}}
	message := alert.Delivery{Channel: "mail"}
	write(func(b *record.Batch) error { return alert.Live.Put(b, alert.DocName(1), a) })
	write(func(b *record.Batch) error { return alert.Outbox.Put(b, alert.DocName(1), message) })
	expect(alert.StateQueued, 1)
	expect(alert.StateQueued, 0)

	message.EndedAt = minute(1)
	write(func(b *record.Batch) error { return alert.Outbox.Put(b, alert.DocName(1), message) })
	expect(alert.StateNotified, 0)

	a.Ack = &alert.Ack{Owner: "anna"}
	write(func(b *record.Batch) error { return alert.Live.Put(b, alert.DocName(1), a) })
	expect("acknowledged by anna", 1)
}

func TestListKeepsABoundedAmountOfAlerts(t *testing.T) {
	const count = 40
	var log recordtest.Memory
	for id := range uint64(count) {
		b := record.Batch{Step: id}
		_ = alert.Live.Put(&b, alert.DocName(id+1), alert.Alert{ID: id + 1, Priority: alert.Warning, Detail: strings.Repeat("x", 512<<10)})
		if err := log.Write(t.Context(), b); err != nil {
			t.Fatal(err)
		}
	}
	reads := countedReads{Reader: &log}
	var index alert.ArchiveIndex
	for _, want := range []int{count, 9} {
		reads.live = 0
		page := must(index.List(t.Context(), &reads, node.New(nil, nil), alert.Query{}, nil))
		if len(page.Alerts) != count || reads.live != want {
			t.Errorf("got %d alerts after %d reads, want %d reads", len(page.Alerts), reads.live, want)
		}
	}
}
