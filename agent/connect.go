package agent

import (
	"context"

	"github.com/futago/futago/agent/identity"
	"github.com/futago/futago/agent/uplink"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

// Connect returns the agent's identity and an uplink, for another service of its host.
func Connect(c config.Agent) (*identity.Identity, *uplink.Uplink, error) {
	return connect(c)
}

// Nodes asks the leader which nodes the agent serves. It fails if there is none.
func Nodes(ctx context.Context, c config.Agent) ([]futago.FacilityID, error) {
	_, up, err := connect(c)
	if err != nil {
		return nil, err
	}
	defer up.Close()
	o, err := trial(ctx, c, up)
	for tries := len(up.Managers()); tries > 0 && uplink.Passing(err); tries-- {
		o, err = trial(ctx, c, up)
	}
	if err == nil && len(o.Facilities) == 0 {
		err = futago.Errorf(futago.CodeNotFound, "this agent serves no node: %s", o.Problem)
	}
	return o.Facilities, err
}
