package clusteralerts

import (
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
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
			switch s := alert.System(addressTaken, a.Address.Addr().String(), alert.Critical, fact.Sentence(a.Problem)); {
			case a.Contested:
				w.alerts.Set(s)
			case a.Held && !a.Contested:
				w.alerts.Recover(s.Subject, alertfact.AddressHeld.New())
			}
		}
		w.alerts.RetireGone(addressTaken, alertfact.AddressRemoved.New(), func(key string) bool {
			return slices.ContainsFunc(host.Addresses, func(a futago.AddressStatus) bool { return a.Address.Addr().String() == key })
		})
	}
}
