package store

import (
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
