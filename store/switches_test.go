package store

import (
	"slices"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

func terms(list []futago.Switch) (out []uint64) {
	for _, s := range list {
		out = append(out, s.Term)
	}
	return out
}

// TestStore_SwitchesAreKeptInNumber: the newest by term stay, in whatever order
// they were written.
func TestStore_SwitchesAreKeptInNumber(t *testing.T) {
	tier.Long(t)
	s := open(t, t.TempDir())
	write(t, s, Applied{Index: 1, NextEvent: 1}, func(tx *Tx) error {
		for term := uint64(2); term <= keptSwitches+1; term++ {
			if err := tx.PutSwitch(futago.Switch{Term: term, To: futago.MemberA}); err != nil {
				return err
			}
		}
		return nil
	})
	count := func() int {
		t.Helper()
		list, err := s.Switches(t.Context(), 0, 2*keptSwitches)
		if err != nil {
			t.Fatal(err)
		}
		return len(list)
	}
	if n := count(); n != keptSwitches {
		t.Fatalf("%d are kept", n)
	}
	write(t, s, Applied{Index: 2, NextEvent: 1}, func(tx *Tx) error {
		if err := tx.PutSwitch(futago.Switch{Term: keptSwitches + 7, To: futago.MemberB}); err != nil {
			return err
		}
		return tx.PutSwitch(futago.Switch{Term: 1, To: futago.MemberB}) // late, and too old
	})
	if n := count(); n != keptSwitches {
		t.Errorf("%d are kept", n)
	}
	for _, term := range []uint64{1, 2} {
		_, err := s.Switch(t.Context(), term)
		wantCode(t, err, futago.CodeNotFound)
	}
	if v, err := s.Switch(t.Context(), 3); err != nil || v.To != futago.MemberA {
		t.Errorf("%+v, %v", v, err)
	}
	// Pages.
	list, err := s.Switches(t.Context(), 0, 2)
	if err != nil || !slices.Equal(terms(list), []uint64{keptSwitches + 7, keptSwitches + 1}) {
		t.Errorf("newest %v, %v", terms(list), err)
	}
	list, err = s.Switches(t.Context(), 5, 10)
	if err != nil || !slices.Equal(terms(list), []uint64{4, 3}) {
		t.Errorf("oldest %v, %v", terms(list), err)
	}
}
