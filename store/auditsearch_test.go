package store

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/futago/futago/internal/access"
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
		page, err := access.List(t.Context(), recordReader{s}, q)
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

func TestNarrowedAuditLeavesOutEmptyEntries(t *testing.T) {
	entries := [][]string{{"nodes/n1"}, {"nodes/n10"}, {"nodes/n2", "nodes/n1"}, {"nodes/n2", "monitors/m"}, {}, {"scopes/n2"}}
	s := open(t, t.TempDir())
	write(t, s, Applied{Index: 5, NextEvent: 1}, func(tx *Tx) (err error) {
		for i := 0; err == nil && i < len(entries); i++ {
			e := access.Entry{ID: uint64(i + 1), At: at(10), Detail: `"object":"nodes/n1"`}
			for _, object := range entries[i] {
				e.Changes = append(e.Changes, access.Change{Object: object})
			}
			err = putDoc(tx.c, "audit change", fmt.Sprintf("%016x", e.ID), e)
		}
		return err
	})
	narrow := func(doc []byte, e *access.Entry) error {
		err := json.Unmarshal(doc, e)
		e.Changes = slices.DeleteFunc(e.Changes, func(c access.Change) bool { return c.Object != "nodes/n1" })
		return err
	}
	page, err := access.List(t.Context(), recordReader{s}, access.Query{Narrow: narrow, From: at(5)})
	noError(t, err)
	var got []uint64
	for _, e := range page.Entries {
		got = append(got, e.ID)
	}
	if !slices.Equal(got, []uint64{3, 1}) {
		t.Errorf("got %v", got)
	}
}
