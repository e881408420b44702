package identity

import (
	"context"
	"time"

	"github.com/futago/futago/agent/uplink"
	"github.com/futago/futago/internal/futago"
)

// tries is how often managers are asked before a person hears that they do not answer.
const tries = 4

// retry repeats a request while its failure may pass. The standby's referral does not hide why the leader failed.
func retry(ctx context.Context, up *uplink.Uplink, request func() error) (failure error) {
	for n := range max(tries, len(up.Managers())+2) { // a standby may name an address that is out of reach
		err := request()
		if !uplink.Passing(err) {
			return err
		}
		if failure == nil || futago.CodeOf(err) != futago.CodeNotLeader {
			failure = err
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(up.Pause(min(n, tries-1))):
		}
	}
	return failure
}
