package command

import (
	"bytes"
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestRefusalIsStored(t *testing.T) {
	for _, size := range []int{0, 1, 127, 128, 1 << 14} {
		for _, refused := range []bool{false, true} {
			in := futago.Trap{Kind: futago.KindSNMPTrap, Problem: "any wording", Raw: bytes.Repeat([]byte{0}, size), Refused: refused}
			b := AppendTrap(nil, &in)
			out, err := DecodeTrap(b)
			if err != nil || out.Refused != refused || len(out.Raw) != size || out.Problem != in.Problem {
				t.Errorf("%d bytes, refused %t: got refused %t, %d bytes, %v", size, refused, out.Refused, len(out.Raw), err)
			}
			if b[0] != 1 || b[1] != 0 {
				t.Errorf("older releases cannot read form %d with flags %#x", b[0], b[1])
			}
		}
	}
}

func TestRefusalOfAnOlderRelease(t *testing.T) {
	for _, in := range []futago.Trap{
		{Kind: futago.KindSNMPTrap, Parsed: true, Problem: `community "old" is not accepted`},
		{Kind: futago.KindSNMPTrap, Message: "SNMPv3 message not accepted: unknown user"},
	} {
		if out, err := DecodeTrap(AppendTrap(nil, &in)); err != nil || !out.Refused {
			t.Errorf("got %+v, %v", out, err)
		}
	}
}
