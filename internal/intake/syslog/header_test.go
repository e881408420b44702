package syslog

import (
	"slices"
	"testing"
)

func TestDecode_OtherOrders(t *testing.T) {
	const when = "Mar  1 10:00:00"
	for raw, want := range map[string][2]string{
		"<187>31: sw9: 3w2d: %LINK-3-UPDOWN: Gi4 down":              {"sw9", "%LINK-3-UPDOWN"},
		"<187>31: sw9: 00:04:10: %LINK-3-UPDOWN: Gi4 down":          {"sw9", "%LINK-3-UPDOWN"},
		"<13>" + when + " slot1/sw9 err tmm[7]: pool down":          {"sw9", "tmm"},
		"<12>" + when + " [192.0.2.10] ups: on battery":             {"192.0.2.10", "ups"},
		"<134>1 1772359200123 sw9 flows allow":                      {"sw9", ""},
		"<30>2026:03:01-10:00:00 sw9 ulogd[4]: dropped":             {"sw9", "ulogd"},
		"<189>5: sw9: " + when + ".120 cet: %SYS-5-CONFIG_I: saved": {"sw9", "%SYS-5-CONFIG_I"},
		"<30>" + when + " sw9 sw9 ntpd[3]: synchronised":            {"sw9", "ntpd"},
		"<30>" + when + " sw9 192.0.2.10 ntpd[3]: synchronised":     {"sw9", "ntpd"},
		"<187>31: 3w2d: %LINK-3-UPDOWN: Gi4 down":                   {"", "%LINK-3-UPDOWN"},
		"<30>3 disks failed today":                                  {},
		"<30>10:00:00 backup has started":                           {},
	} {
		if got, _ := Decode(received(raw), nil); [2]string{got.Host, got.Syslog.App} != want {
			t.Errorf("%q: host %q, program %q", raw, got.Host, got.Syslog.App)
		}
	}
}

func TestFramer_NumberBeforeLessThan(t *testing.T) {
	for _, piece := range []int{1, 1000} {
		got := frames(&framer{max: 1000}, "35 <2 GB left\n<13>the first ordinary message\n<13>the second\n", piece, ended)
		if want := []string{"35 <2 GB left", "<13>the first ordinary message", "<13>the second"}; !slices.Equal(got, want) {
			t.Errorf("in pieces of %d: %q", piece, got)
		}
	}
}
