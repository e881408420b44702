package syslog

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/futago"
)

func TestDecode_Vendors(t *testing.T) {
	const fortiGate = `date=2026-03-01 time=10:00:00 devname="sw9" tz="+0900" msg="a type=b" type=event`
	for raw, app := range map[string]string{
		"<164>sw9: *apfTask1: Mar  1 10:00:00.123: %APF-4-ROGUE: x.c:20 rogue seen": "%APF-4-ROGUE",
		"<189>" + fortiGate: "event",
		`<30>device="SFW" date=2026-03-01 time=10:00:00 device_name="sw9" log_type="Firewall"`: "Firewall",
		"sw9\tMSWinEventLog\t1\tSystem\t11\tSun Mar 01 10:00:00 2026\t7036\tstopped":           "MSWinEventLog",
		"<11>Mar  1 10:00:00 [sw9:wafl.vol.full:ALERT]: no space":                              "wafl.vol.full",
		"<14>Mar  1 10:00:00 sw9 1,2026/03/01 10:00:00,0012,THREAT,url":                        "THREAT",
		`<134>id=firewall sn=C0EA time="2026-03-01 10:00:00" fw=sw9 pri=6`:                     "firewall",
		"<14>CEF:0|Acme|Gate|1|7|Refused|5|dvchost=sw9":                                        "CEF",
	} {
		if got, _ := Decode(received(raw), nil); got.Host != "sw9" || got.Syslog.App != app {
			t.Errorf("%q: host %q, %+v", raw, got.Host, got.Syslog)
		}
	}
	got, key := Decode(received("<189>"+fortiGate), nil)
	if !got.Syslog.Timestamp.Equal(time.Date(2026, 3, 1, 1, 0, 0, 0, time.UTC)) {
		t.Errorf("timestamp %v", got.Syslog.Timestamp)
	}
	if key != futago.NewKey(got.Kind, got.Source.Addr(), nil, []byte(fortiGate)) {
		t.Error("the key differs from that of the first release")
	}
}

func TestDecode_ListedLine(t *testing.T) {
	const old, modern, cef = "<11>Mar  1 10:00:00 sw9 ", "<14>1 2026-03-01T10:00:00Z sw9 ", "CEF:0|Acme|Gate|1|7|Login was refused|5|src=192.0.2.1 msg=wrong key"
	for raw, want := range map[string]string{
		old + "ERROR: disk broken":                     "ERROR: disk broken",
		old + "smartd[7]: hot":                         "smartd[7]: hot",
		old + "%LINK-3-UPDOWN: down":                   "%LINK-3-UPDOWN: down",
		modern + cef:                                   cef,
		modern + "gate " + cef:                         "gate: " + cef,
		modern + `flow - SESSION_DENY [x@32473 a="b"]`: `flow: SESSION_DENY [x@32473 a="b"]`,
	} {
		if got, _ := Decode(received(raw), nil); trapview.Line(&got) != want {
			t.Errorf("%q is listed as %q", raw, trapview.Line(&got))
		}
	}
}
