package manager

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestFullNeedsTheFloatingAddressOnBothHosts(t *testing.T) {
	host := func(addresses ...string) futago.HostStatus {
		h := futago.HostStatus{StartedAt: time.Unix(1, 0)}
		for _, a := range addresses {
			h.Addresses = append(h.Addresses, futago.AddressStatus{Address: netip.MustParsePrefix(a + "/24")})
		}
		return h
	}
	unplugged := host("192.0.2.10")
	unplugged.Checks = []futago.CheckStatus{{Name: "interface", State: futago.CheckFailing}}
	for _, c := range []struct {
		b       futago.HostStatus
		finding string
	}{
		{host("192.0.2.10"), ""},
		{futago.HostStatus{}, ""},
		{host(), "192.0.2.10 is down whenever manager b leads"},
		{host("192.0.2.10", "192.0.2.11"), "192.0.2.11 is down whenever manager a leads"},
		{unplugged, "check interface fails"},
	} {
		st := healthy()
		st.Members[0].Local.Host, st.Members[1].Local.Host = host("192.0.2.10"), c.b
		judge(st)
		if (st.Redundancy == futago.RedundancyFull) != (c.finding == "") || !strings.Contains(strings.Join(st.Findings, ";"), c.finding) {
			t.Errorf("%s %q, want %q", st.Redundancy, st.Findings, c.finding)
		}
	}
}
