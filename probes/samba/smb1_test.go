package samba_test

import (
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/probes/samba"
)

func TestConnect_OnlySMB1(t *testing.T) {
	_, p := serve(t, "[global]\nserver min protocol = NT1\nserver max protocol = NT1")
	_, err := look(t, p, patience)
	expect(t, err, samba.StageNegotiate, 0, futago.CodeUnavailable, "only speaks SMB 1", "allow SMB 2 or 3")
}
