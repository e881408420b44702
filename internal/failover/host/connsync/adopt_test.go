package connsync

import (
	"encoding/hex"
	"strings"
	"testing"
)

const (
	inherited = "TCP 0A4D000F AFB4 0A4D0065 0050 0A4D000D 0050 ESTABLISHED SYNC       880"
	six       = "fd77:0000:0000:0000:0000:0000:0000:0001"
)

func TestMessage(t *testing.T) {
	c, ok := parseConnection(inherited)
	want := strings.ReplaceAll("0007002c 01010000 00060024 00000002 0001afb4 00500050 00000000 00000370 0a4d000f 0a4d0065 0a4d000d", " ", "")
	if got := hex.EncodeToString(message(7, []Connection{c})); !ok || got != want {
		t.Errorf("got %s, %v; want %s", got, ok, want)
	}
	for old, other := range map[string]string{"SYNC": "LOCAL", "ESTABLISHED": "TIME_WAIT", "AFB4": "0000", "0A4D000D": six, "880": "0"} {
		if _, ok := parseConnection(strings.Replace(inherited, old, other, 1)); ok {
			t.Errorf("a connection with %s is adopted", other)
		}
	}
}

func FuzzParseConnection(f *testing.F) {
	f.Add(inherited)
	f.Add("UDP " + six + " 0001 " + six + " 0035 " + six + " 0035 UDP SYNC 5")
	f.Fuzz(func(t *testing.T, line string) {
		if c, ok := parseConnection(line); ok {
			if b := message(1, []Connection{c}); len(b) != 8+int(b[11]) {
				t.Errorf("a message of %d bytes has a connection of %d", len(b), b[11])
			}
		}
	})
}
