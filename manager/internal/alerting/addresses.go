package alerting

import (
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
)

const addressTaken = "address-taken"

// addresses reports the floating addresses that another host has. An alert ends only when the leader holds its address.
func (w *watch) addresses(st futago.ClusterStatus) {
	for _, ms := range st.Members {
		host := ms.Local.Host
		if ms.Member != w.Env.Member || host.StartedAt.IsZero() {
			continue
		}
		for _, a := range host.Addresses {
			switch s := system(addressTaken, a.Address.Addr().String(), alert.Critical, a.Problem); {
			case a.Contested:
				w.report(s)
			case a.Held && !a.Contested:
				w.emit(system(addressTaken, s.Key, alert.OK, "the leader holds the address"))
			}
		}
		w.retire(addressTaken, "it is no longer a floating address", func(key string) bool {
			return slices.ContainsFunc(host.Addresses, func(a futago.AddressStatus) bool { return a.Address.Addr().String() == key })
		})
	}
}
