package futago_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
)

func ms(n float64) futago.Duration { return futago.Duration(n * float64(time.Millisecond)) }

func TestSwitch_String(t *testing.T) {
	split := futago.Switch{Detect: ms(3.04), Elect: ms(160.14), Barrier: ms(12), Address: ms(7.04)}
	for want, s := range map[string]futago.Switch{
		"manager b took over from a, whose process died (killed by signal 9): detect 3.0 + elect 160.1 + barrier 12.0 + address 7.0 = 182.1 ms": {
			From: "a", To: "b", Cause: futago.CauseDied, Detail: "killed by signal 9",
		},
		"manager a took over from b as planned (asked by mai): detect 3.0 + elect 160.1 + barrier 12.0 + address 7.0 = 182.1 ms": {
			From: "b", To: "a", Cause: futago.CausePlanned, Detail: "asked by mai",
		},
		"manager a leads again after it had stepped down: detect 3.0 + elect 160.1 + barrier 12.0 + address 7.0 = 182.1 ms": {
			From: "a", To: "a", Cause: futago.CauseStepped,
		},
	} {
		if got := split.Amend(s).String(); got != want {
			t.Errorf("%s\nwant %s", got, want)
		}
	}
	for want, s := range map[string]futago.Switch{
		"manager b took over from a, whose host was unhealthy (check disk: write took 3s)": {From: "a", To: "b", Cause: futago.CauseHealth, Detail: "check disk: write took 3s"},
		"manager b took over from a, whose process hung: elect 20.0 ms":                    {From: "a", To: "b", Cause: futago.CauseHung, Elect: ms(20)},
		"manager b took over from a, which fell silent: detect 12.0 + elect 0.3 = 12.3 s":  {From: "a", To: "b", Cause: futago.CauseSilent, Detect: ms(12_000), Elect: ms(321)},
		"manager b took over from w, which stepped down":                                   {From: "w", To: "b", Cause: futago.CauseStepped},
		"manager a leads since the cluster started: elect 400.0 + barrier 5.0 = 405.0 ms":  {To: "a", Cause: futago.CauseStarted, Elect: ms(400), Barrier: ms(5)},
		"manager b took over from a (of a cause that a later version knows)":               {From: "a", To: "b", Cause: "moon", Detail: "of a cause that a later version knows"},
		"manager b took over": {To: "b", Cause: futago.CauseSilent},
	} {
		if got := s.String(); got != want {
			t.Errorf("%s\nwant %s", got, want)
		}
	}
}

// A second report fills in what came later, and takes nothing away.
func TestSwitch_Amend(t *testing.T) {
	at := time.Date(2026, 11, 22, 3, 0, 0, 0, time.UTC)
	first := futago.Switch{Term: 7, From: "a", To: "b", At: at, Cause: futago.CauseSilent, Detect: ms(400), Elect: ms(20), Barrier: ms(3)}
	got := first.Amend(futago.Switch{Term: 7, To: "b", Address: ms(8)}).
		Amend(futago.Switch{Term: 7, To: "b", Cause: futago.CauseDied, Detail: "killed by signal 9"})
	want := first
	want.Address, want.Cause, want.Detail = ms(8), futago.CauseDied, "killed by signal 9"
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}
	if got.Writes() != ms(423) || got.Total() != ms(431) {
		t.Errorf("%v without writes, %v in all", got.Writes(), got.Total())
	}
	// An empty report changes nothing, whatever the fields.
	full := futago.Switch{Term: 1, From: "a", To: "b", At: at, Cause: "c", Detail: "d", Detect: 1, Elect: 2, Barrier: 3, Address: 4}
	if d := cmp.Diff(full, full.Amend(futago.Switch{})); d != "" {
		t.Error(d)
	}
	// What the API writes, its clients must be able to read.
	b, err := json.Marshal(full)
	if err != nil {
		t.Fatal(err)
	}
	var back futago.Switch
	if err := json.Unmarshal(b, &back); err != nil || back != full {
		t.Errorf("%s reads as %+v, %v", b, back, err)
	}
}
