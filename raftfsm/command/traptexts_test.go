package command

import (
	"bytes"
	"net/netip"
	"testing"
	"time"
)

func TestTrapTexts_DoNotDependOnAddressAndTimestamp(t *testing.T) {
	for _, zone := range []string{"", "eth0"} {
		first, second := syslogExample(), syslogExample()
		first.Source = netip.AddrPortFrom(netip.MustParseAddr("fe80::1").WithZone(zone), 514)
		second.Source = netip.AddrPortFrom(netip.MustParseAddr("fe80::c3a9").WithZone(zone), 50089)
		second.Syslog.Timestamp = time.Unix(1_800_000_000, 123_456_789)
		a := AppendTrapTexts(nil, AppendTrap(nil, &first))
		b := AppendTrapTexts(nil, AppendTrap(nil, &second))
		if !bytes.Equal(a, b) {
			t.Errorf("with zone %q:\n%q\n%q", zone, a, b)
		}
	}
}

func TestTrapTexts_KeepEveryText(t *testing.T) {
	examples := trapExamples()
	decoded := syslogExample() // whose fields are no parts of the raw message
	decoded.Raw, decoded.Problem, decoded.Syslog.Sequence = []byte("\x83\x4b"), "a problem", "000042"
	examples["decoded"] = decoded
	for name, trap := range examples {
		encoded := AppendTrap(nil, &trap)
		texts := AppendTrapTexts(nil, encoded)
		wanted := []string{string(trap.Raw), trap.Source.Addr().Zone(), trap.Problem, trap.Host, trap.Message}
		if trap.Syslog != nil {
			wanted = append(wanted, trap.Syslog.Sequence, trap.Syslog.Time, trap.Syslog.App, trap.Syslog.MsgID)
		}
		for _, text := range wanted {
			if !bytes.Contains(texts, []byte(text)) {
				t.Errorf("%s: %q lacks %q", name, texts, text)
			}
		}
		for length := range encoded {
			cut := AppendTrapTexts(nil, encoded[:length])
			if len(cut) > length {
				t.Errorf("%s: %d bytes became %d", name, length, len(cut))
			}
		}
	}
}
