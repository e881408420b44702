package kinds

import (
	"cmp"
	"context"
	"slices"

	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

// CheckFenced refuses a group that gains a shared disk on one of the virtual hosts, unless that has a fence device or
// the group accepts the risk. A paused host does not notice that its lease has ended.
func CheckFenced(ctx context.Context, r record.Reader, request *resource.Request, groups []futago.Group, virtual []futago.MemberID) error {
	for i := 0; len(virtual) > 0 && i < len(groups); i++ {
		g := &groups[i]
		old, _, errOld := storedGroups.Get(ctx, r, g.Name)
		pair, _, errPair := Pairs.Records().Get(ctx, r, g.Pair)
		devices, errDevices := fence.Devices.All(ctx, r)
		if err := cmp.Or(errOld, errPair, errDevices); err != nil {
			return err
		}
		hosts := g.HostList()
		if len(hosts) == 0 && pair.Name != "" {
			both := pair.Hosts()
			hosts = both[:]
		}
		hadRisk := groupdef.SharedDisk(&old) != "" && !old.Unfenced && old.Pair == g.Pair
		disk := groupdef.SharedDisk(g)
		if disk == "" || g.Unfenced || hadRisk || len(hosts) < 2 {
			continue
		}
		for _, host := range hosts {
			isPlanned := request.Assumes(resource.Target{Class: fence.FencedHost, Name: string(host)})
			if slices.Contains(virtual, host) && len(fence.Of(devices, host)) == 0 && !isPlanned {
				return inputfact.UnfencedGroup.Error(futago.CodeInvalid, g.Name, disk, host)
			}
		}
	}
	return nil
}
