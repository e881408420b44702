package identity

import (
	"context"
	"slices"
	"strings"

	"github.com/futago/futago/agent/uplink"
	"github.com/futago/futago/internal/cluster/enrol"
	"github.com/futago/futago/internal/futago"
)

// Covers reports whether an enrolment would only duplicate this identity: the token's cluster
// still knows it, by the same names and for the same nodes. The token may be used up or expired.
func (id *Identity) Covers(ctx context.Context, e Enrolment) (bool, error) {
	t, err := enrol.Parse(e.Token)
	if err != nil || t.Pin != id.pin || e.Name != id.name {
		return false, err
	}
	up := uplink.New(uplink.Options{Managers: t.Managers, TLS: id.tls, Proxy: e.Proxy})
	defer up.Close()
	var known futago.Agent
	err = retry(ctx, up, func() error { return up.Try(ctx, "/agent/v1/self", struct{}{}, &known, 0) })
	if uplink.Passing(err) {
		return false, err
	}
	grant := t.Claims()
	return err == nil && slices.EqualFunc(known.KnownAs, e.HostNames, strings.EqualFold) &&
		slices.Equal(slices.Sorted(slices.Values(grant.Facilities)), slices.Sorted(slices.Values(known.Facilities))), nil
}

// Readdress adds the addresses in a token that [Identity.Covers] has accepted, and reports whether any was new.
func (id *Identity) Readdress(token string) (bool, error) {
	t, err := enrol.Parse(token)
	known := id.Managers()
	added := slices.DeleteFunc(t.Managers, func(address string) bool { return slices.Contains(known, address) })
	if err != nil || len(added) == 0 {
		return false, err
	}
	return true, id.SetManagers(slices.Concat(added, known))
}
