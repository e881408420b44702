package manager

import (
	"errors"
	"testing"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

func TestStatusReportsUnknownGroups(t *testing.T) {
	for want, c := range map[string]struct {
		problem *futago.Fact
		err     error
	}{
		"": {},
		"cannot read the failover groups: disk I/O error":        {err: errors.New("disk I/O error")},
		"group web: the status of its hosts is unknown: timeout": {problem: groupfact.HostsUnknown.New(fact.Sentence("timeout"))},
	} {
		var st futago.ClusterStatus
		describeGroups(&st, []futago.GroupStatus{{Name: "web", Problem: fact.Text(c.problem), ProblemFact: c.problem}}, nil, c.err)
		if st.GroupsUnknown != want {
			t.Errorf("%q, want %q", st.GroupsUnknown, want)
		}
	}
}
