package main

import (
	"fmt"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

// warnIfLeaderless qualifies a list that only a leader keeps current.
func warnIfLeaderless(e *env, cl *client.Client) {
	if err := cl.Get(e.ctx, "/readyz", nil, nil); err != nil && futago.CodeOf(err) == futago.CodeUnavailable {
		fmt.Fprintln(e.err, "Warning: this manager has no leader, so this list may be out of date; see futago status")
	}
}

// lacksLeader reports whether a read has failed only because no manager answers as leader now.
// A command that follows something repeats such a read.
func lacksLeader(err error) bool {
	code := futago.CodeOf(err)
	return code == futago.CodeUnavailable || code == futago.CodeNotLeader
}
