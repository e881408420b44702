package store

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/replica/record"
)

func TestAuditFindsARareUser(t *testing.T) {
	const rare = "<anna>"
	want := []uint64{9000, 8936, 745, 744, 1}
	s := open(t, t.TempDir())
	write(t, s, Applied{Index: 5, NextEvent: 1}, func(tx *Tx) (err error) {
		for id := uint64(1); err == nil && id <= 18_000; id++ {
			e := access.Entry{ID: id, Who: "admin"}
			if slices.Contains(want, id) {
				e.Who = rare
			}
			err = putDoc(tx.c, []string{"audit change", "audit attempt"}[id%2], fmt.Sprintf("%016x", id), e)
		}
		return err
	})
	var got []uint64
	for q := (access.Query{Who: rare, Limit: 2}); got == nil || q.Before != 0; {
		page, err := access.List(t.Context(), recordReader{s: s}, q)
		if err != nil || len(page.Entries) == 0 {
			t.Fatalf("after %v: got %+v, %v", got, page, err)
		}
		for _, e := range page.Entries {
			got = append(got, e.ID)
		}
		q.Before = page.Next
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// docsRead notes the documents whose values a reader has returned.
type docsRead struct {
	record.Reader
	names []string
}

func (r *docsRead) Get(ctx context.Context, class, name string) (json.RawMessage, error) {
	r.names = append(r.names, name)
	return r.Reader.Get(ctx, class, name)
}

func (r *docsRead) Scan(ctx context.Context, class string, within record.Range) ([]record.Doc, error) {
	docs, err := r.Reader.Scan(ctx, class, within)
	for _, d := range docs {
		if d.Value != nil {
			r.names = append(r.names, d.Name)
		}
	}
	return docs, err
}

func auditPages(t *testing.T, list func(context.Context, record.Reader, access.Query) (access.Page, error), r record.Reader, q access.Query) (all []access.Entry) {
	t.Helper()
	for {
		page, err := list(t.Context(), r, q)
		noError(t, err)
		all = append(all, page.Entries...)
		q.Before = page.Next
		if page.Next == 0 {
			return all
		}
	}
}

// While the trail grows and expires, the index finds what a full search finds, and then reads nothing else.
func TestAuditIndexEqualsFullSearch(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	object := func() string { return fmt.Sprint("nodes/n", rng.IntN(30)) }
	timeOf := func(id uint64) time.Time { return time.Unix(1e9+int64(id), 0).UTC() }
	name := func(id uint64) string { return fmt.Sprintf("%016x", id) }
	s := open(t, t.TempDir())
	index := access.NewIndex(func(c access.Change) []string { return []string{c.Object, "also " + c.Object} })
	var last uint64
	for round := range uint64(12) {
		write(t, s, Applied{Index: 5 + round, NextEvent: 1}, func(tx *Tx) error {
			_, err := deleteDoc(tx.c, access.ChangesClass, name(round))
			for left := rng.IntN(200); err == nil && left >= 0; left-- {
				last += []uint64{1, 1, 1, 2, 300}[rng.IntN(5)*rng.IntN(2)]
				e := access.Entry{ID: last, At: timeOf(last), Detail: `"changes":[{"object":"nodes/n1"}]`}
				for range rng.IntN(4) {
					e.Changes = append(e.Changes, access.Change{Object: object(), After: json.RawMessage(`{"changes":["é"]}`)})
				}
				err = putDoc(tx.c, access.ChangesClass, name(last), e)
			}
			return err
		})
		first := object()
		q := access.Query{About: []string{first, object(), "also " + first}, Limit: 1 + rng.IntN(20), From: timeOf(rng.Uint64N(last) / 2)}
		if round%2 == 1 {
			q.To = timeOf(last - rng.Uint64N(last)/2)
		}
		var want []access.Entry
		var wantRead []string
		for _, e := range auditPages(t, access.List, recordReader{s: s}, q) {
			e.Changes = slices.DeleteFunc(e.Changes, func(c access.Change) bool { return !slices.Contains(q.About, c.Object) })
			if len(e.Changes) > 0 {
				want, wantRead = append(want, e), append(wantRead, name(e.ID))
			}
		}
		if got := auditPages(t, index.List, recordReader{s: s}, q); len(want) == 0 || !reflect.DeepEqual(got, want) {
			t.Fatalf("round %d:\n got %+v\nwant %+v", round, got, want)
		}
		counted := &docsRead{Reader: recordReader{s: s}}
		auditPages(t, index.List, counted, q)
		if q.To.IsZero() && !slices.Equal(counted.names, wantRead) { // the search for a period's end reads a few others
			t.Errorf("round %d read %q, want %q", round, counted.names, wantRead)
		}
	}
}
