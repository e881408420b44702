package guest_test

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/futago"
)

func TestValidate(t *testing.T) {
	for fields, want := range map[string]string{
		`"process":{"names":["nginx","a b"]}`: "",
		`"kprobe":{"symbol":"ext4:ext4_sync_fs+4","args":["path=+0($arg2):ustring"],"filter":"path ~ \"/etc/*\""},"severity":"err"`: "",
		`"module":{"object":"f0VMRg==","parameters":["a=b c","verbose"]}`:                                                           "",

		`"severity":""`:                                          "exactly one",
		`"disk":{},"memory":{}`:                                  "exactly one",
		`"disk":{},"severity":"err"`:                             "set their own",
		`"process":{"names":["sixteen-letters!"]}`:               "first 15 characters",
		`"process":{"names":["a\" || 1"]}`:                       "process.names",
		`"network":{"retransmits":-1}`:                           "retransmits",
		`"kprobe":{"symbol":"f\n-:other"}`:                       "kprobe.symbol",
		`"kprobe":{"symbol":"f","args":["a=$arg1\n-:other"]}`:    "kprobe.args",
		`"kprobe":{"symbol":"f"},"severity":"bad"`:               "unknown severity",
		`"tracepoint":{"event":"../..:x"}`:                       "tracepoint.event",
		`"bpf":{"object":"/Td6WFo="}`:                            "decompress",
		`"module":{"object":"f0VMRg==","parameters":["a=\" b"]}`: "module.parameters",
	} {
		var g guest.Guest
		if err := json.Unmarshal([]byte(`{"probes":[{"name":"p",`+fields+`}]}`), &g); err != nil {
			t.Fatal(fields, err)
		}
		err := g.Validate()
		if (err == nil) != (want == "") || err != nil && (!strings.Contains(err.Error(), want) || futago.CodeOf(err) != futago.CodeInvalid) {
			t.Errorf("%s: got %v, want %q", fields, err, want)
		}
	}
}

func TestExit(t *testing.T) {
	for status, want := range map[int]string{
		-1:     "warning process x (pid 7) exited",
		0:      "notice process x (pid 7) exited with code 0",
		3 << 8: "warning process x (pid 7) exited with code 3",
		0x8b:   "err process x (pid 7) was killed by signal 11 (SIGSEGV)",
		40:     "err process x (pid 7) was killed by signal 40",
	} {
		if r := guest.Exit("p", "x", 7, status); r.Severity.String()+" "+r.Text != want {
			t.Errorf("status %#x: got %v, want %s", status, r, want)
		}
	}
}

func TestReport_BoundsItsValues(t *testing.T) {
	probe := guest.ProbeStatus{Name: "p", Error: strings.Repeat(`\\",`, guest.MaxError/3), Missing: make([]string, guest.MaxNames)}
	largest, err := json.Marshal(guest.Report{
		Events: slices.Repeat([]guest.Event{{PID: 1, Text: strings.Repeat("<", guest.MaxText)}}, guest.MaxEvents),
		Guests: slices.Repeat([]guest.Status{{Probes: slices.Repeat([]guest.ProbeStatus{probe}, guest.MaxProbes)}}, guest.MaxGuests),
	})
	var r guest.Report
	if err = errors.Join(err, json.Unmarshal(largest, &r)); err != nil || len(r.Guests) != guest.MaxGuests || len(largest) > guest.MaxReportBytes {
		t.Errorf("the largest report has %d bytes: %v", len(largest), err)
	}
	if json.Unmarshal([]byte(`{"guests":[`+strings.Repeat("{},", 200_000)+`{}]}`), &r) == nil {
		t.Error("200,000 guests were decoded")
	}
}
