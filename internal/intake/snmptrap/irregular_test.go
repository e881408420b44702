package snmptrap

import (
	"testing"

	"github.com/futago/futago/internal/futago"
)

// snmptrapd accepts each of these irregularities.
func TestDecode_Irregular(t *testing.T) {
	for name, c := range map[string]struct{ agent, uptime string }{
		"empty agent address":     {"4000", "430105"},
		"agent address as string": {"0404c0000201", "430105"},
		"uptime as gauge":         {"4004c0000201", "420105"},
		"uptime over 32 bits":     {"4004c0000201", "4306010100000005"},
		"length of eight bytes":   {"40880000000000000004c0000201", "430105"},
	} {
		body := unhex(t, "06032b0601"+c.agent+"020102 020100"+c.uptime+"3000")
		raw := appendElement(nil, tagSequence, appendElement([]byte("\x02\x01\x00\x04\x06public"), tagTrapV1, body))
		got, key := New(Options{}).Decode(received(raw), &futago.IntakeSettings{})
		if got.Message != "linkDown" || got.SNMP.Uptime != 5 || got.Problem == "" {
			t.Errorf("%s: %+v", name, got)
		}
		if key != futago.NewKey(got.Kind, testSource.Addr(), []byte{keyUnparsed}, raw) {
			t.Errorf("%s: the key differs from that of the first release", name)
		}
	}
}
