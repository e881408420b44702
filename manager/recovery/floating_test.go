package recovery

import (
	"strings"
	"testing"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact/finding"
)

func TestMissingFloatingAddressNeedsAnOperator(t *testing.T) {
	f := healthy()
	f.Status.Redundancy, f.Status.Findings = futago.RedundancySurvivesOne, []string{"it is down: " + finding.FloatingDiffers}
	f.Status.Members[0].Local.Host.Addresses = make([]futago.AddressStatus, 1)
	if p := f.cluster(); p.Passes || !strings.Contains(p.Person, "floating.addresses") {
		t.Errorf("%+v", p)
	}
}
