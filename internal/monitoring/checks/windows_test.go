package checks

import (
	"testing"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/run/winrm"
)

func TestVolumeWithoutFreeSpaceHasNoData(t *testing.T) {
	r := windowsResource("disk").evaluate([]winrm.Object{
		{{Name: "DeviceID", Value: "C:"}, {Name: "Size", Value: "100"}, {Name: "FreeSpace", Value: "50"}},
		{{Name: "DeviceID", Value: "D:"}, {Name: "Size", Value: "100"}},
		{{Name: "DeviceID", Value: "E:"}},
	})
	if len(r) != 2 || r[0].Outcome != "" || r[1].Outcome != monitoring.NoData {
		t.Errorf("got %+v", r)
	}
}
