package cli

import (
	"fmt"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

// WarnIfLeaderless qualifies a list that only a leader keeps current.
func WarnIfLeaderless(e *Env, cl *client.Client) {
	if err := cl.Get(e.Ctx, "/readyz", nil, nil); err != nil && futago.CodeOf(err) == futago.CodeUnavailable {
		fmt.Fprintln(e.Err, "Warning: this manager has no leader, so this list may be out of date; see futago status")
	}
}

// LacksLeader reports whether a read has failed only because no manager answers as leader now.
// A command that follows something repeats such a read.
func LacksLeader(err error) bool {
	code := futago.CodeOf(err)
	return code == futago.CodeUnavailable || code == futago.CodeNotLeader
}
