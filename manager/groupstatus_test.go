package manager

import (
	"errors"
	"testing"

	"github.com/futago/futago"
)

func TestStatusReportsUnknownGroups(t *testing.T) {
	for want, c := range map[string]struct {
		problem string
		err     error
	}{
		"": {},
		"cannot read the failover groups: disk I/O error":        {err: errors.New("disk I/O error")},
		"group web: the status of its hosts is unknown: timeout": {problem: hostsUnknown + "timeout"},
	} {
		var st futago.ClusterStatus
		describeGroups(&st, []futago.GroupStatus{{Group: futago.Group{Name: "web"}, Problem: c.problem}}, nil, c.err)
		if st.GroupsUnknown != want {
			t.Errorf("%q, want %q", st.GroupsUnknown, want)
		}
	}
}
