package controller

import (
	"errors"
	"testing"

	"github.com/futago/futago/internal/controller/address"
	"github.com/futago/futago/internal/futago"
)

// Another host that has a floating address is no reason to lead elsewhere; what else is
// wrong with the addresses is.
func TestWithout_Contested(t *testing.T) {
	contested := futago.Errorf(futago.CodeConflict, "another host has it").Wrap(address.ErrContested)
	down := errors.New("the interface is down")
	for _, c := range []struct{ err, want error }{
		{nil, nil},
		{contested, nil},
		{down, down},
		{errors.Join(contested, contested), nil},
		{errors.Join(contested, errors.Join(nil, down)), down},
	} {
		got := without(c.err, address.ErrContested)
		if (got == nil) != (c.want == nil) || c.want != nil && (!errors.Is(got, c.want) || errors.Is(got, address.ErrContested)) {
			t.Errorf("of %v is left %v, want %v", c.err, got, c.want)
		}
	}
}
