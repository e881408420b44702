package diagnosis

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
)

func TestMissingFloatingAddressNeedsAnOperator(t *testing.T) {
	f := healthy()
	f.Status.Redundancy = futago.RedundancySurvivesOne
	clusterfact.Set(f.Status, clusterfact.FloatingDiffers.New("192.0.2.10", "b"))
	f.Status.Members[0].Local.Host.Addresses = make([]futago.AddressStatus, 1)
	if p := f.cluster(); p.Passes || !strings.Contains(p.Person, "floating.addresses") {
		t.Errorf("%+v", p)
	}
}
