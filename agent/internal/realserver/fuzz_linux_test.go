package realserver

import (
	"strings"
	"testing"
)

func FuzzParseSocket(f *testing.F) {
	f.Add("0100007F:0050")
	f.Add("00000000000000000000000001000000:01BB")
	f.Fuzz(func(t *testing.T, text string) {
		address, _, _ := strings.Cut(text, ":")
		if a := parseSocket(text).Addr(); a.IsValid() && len(address) < a.BitLen()/4 {
			t.Errorf("got %s", a)
		}
	})
}
