package snmptrap

import (
	"testing"
	"time"

	"github.com/gosnmp/gosnmp"

	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/futago"
)

func TestDecode_Timeliness(t *testing.T) {
	r := received(v3Packet(t, testUsers[9], gosnmp.SNMPv2Trap, peerEngine))
	for _, check := range []bool{false, true} {
		d := New(Options{})
		for _, seconds := range []int64{0, 150, 151, 0} {
			r.At = seconds * int64(time.Second)
			got, _ := d.Decode(r, &futago.IntakeSettings{SNMPUsers: testUsers, SNMPTimeliness: check})
			if trapview.Refused(&got) != (check && seconds > 150) {
				t.Errorf("check %t, after %d s: problem %q", check, seconds, got.Problem)
			}
		}
	}
	var clocks engineClocks
	if !clocks.timely(&message{boots: 1, time: 900}, 1) || !clocks.timely(&message{boots: 2}, 2) || clocks.timely(&message{boots: 1, time: 900}, 3) {
		t.Error("a restart must be accepted, and must end the earlier time window")
	}
}

func TestDecode_RefusedIsMarked(t *testing.T) {
	r := received(v2Packet(t, gosnmp.SNMPv2Trap, 1, 1, standardTraps+"1"))
	got, _ := New(Options{}).Decode(r, &futago.IntakeSettings{Communities: []string{"other"}})
	if line := trapview.Marked(&got); line != "[refused] coldStart" {
		t.Errorf("listed as %q", line)
	}
}
