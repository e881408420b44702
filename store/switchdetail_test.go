package store

import (
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestSwitchesOfEarlierVersions(t *testing.T) {
	for detail, want := range map[string]futago.Switch{
		"drill by mai":                     {Drill: true},
		"drill by mai: killed by signal 9": {Drill: true},
		"drill by mai: fence device bmc powered host b off in 2s":                   {Drill: true, Fenced: futago.FencedPoweredOff},
		"it lost contact with manager b; fence device bmc powered host b off in 2s": {Fenced: futago.FencedPoweredOff},
		"fence device bmc confirmed that host b is off":                             {Fenced: futago.FencedFoundOff},
		"mai confirmed that host b is off":                                          {Fenced: futago.FencedByOperator},
		"check disk: drill by mai":                                                  {},
	} {
		want.Detail = detail
		if got := completeSwitch(futago.Switch{Detail: detail}); got != want {
			t.Errorf("%s: got drill %t and %q, want %t and %q", detail, got.Drill, got.Fenced, want.Drill, want.Fenced)
		}
	}
}
