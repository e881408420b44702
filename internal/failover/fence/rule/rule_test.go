package rule

import "testing"

func TestEveryFactIsNeeded(t *testing.T) {
	for bits := range 16 {
		f := Facts{bits&1 != 0, bits&2 != 0, bits&4 != 0, bits&8 != 0}
		if f.MayGoAlone() != (bits == 15) || (f.Refusal("a") == nil) != (bits&7 == 7) {
			t.Errorf("%+v: alone %t, refusal %v", f, f.MayGoAlone(), f.Refusal("a"))
		}
	}
}
