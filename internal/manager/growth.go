package manager

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/registers"
)

// localRegister is the register of a single host. It lives as long as the process.
type localRegister struct{ register.Register }

func (localRegister) Close() error { return nil }

func openLocalRegister(own *ownRegister) (thirdvote.Opened, error) {
	if own.err != nil {
		return nil, own.err
	}
	return localRegister{own.OwnCopy()}, nil
}

// moveAlone moves the third vote if no second manager has joined, and reports whether that is so.
func moveAlone(ctx context.Context, m *Manager, s *session, to registers.Choice) (alone bool, _ error) {
	ctx, cancel := context.WithTimeout(ctx, moveTimeout)
	defer cancel()
	return m.admission.WhileAlone(func() error {
		return s.raft.MoveRegisterAlone(ctx, to.Encode())
	})
}

// commonSettings are the values of futago.toml that must be the same on the members, by key.
// The floating addresses have their own finding.
func commonSettings(c *config.Config, member futago.MemberID) map[string]string {
	timers := c.Timing.Timers()
	settings := map[string]string{"timing": fmt.Sprintf("heartbeat=%s lease=%s", timers.Heartbeat, timers.Lease)}
	if member != futago.MemberW {
		settings["floating.take"] = "set" // each host may have its own program
		if c.Floating.Take == "" {
			settings["floating.take"] = "empty"
		}
	}
	return settings
}

// settingFindings compares each member with manager a. Releases before 0.5.0 report no settings.
func settingFindings(answers map[futago.MemberID]answer) (found []*futago.Fact) {
	first := answers[futago.MemberA].local.Settings
	for _, id := range []futago.MemberID{futago.MemberB, futago.MemberW} {
		for _, key := range slices.Sorted(maps.Keys(first)) {
			value, reported := answers[id].local.Settings[key]
			if reported && value != first[key] {
				found = append(found, clusterfact.SettingDiffers.New(key, futago.MemberA, first[key], id, value))
			}
		}
	}
	return found
}
