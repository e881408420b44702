package placement

import (
	"slices"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/verdict"
	"github.com/futago/futago/internal/futago"
)

// recordChecked logs which resources start sambamon or nfsmon, so that either host expects that at the next start.
func (p *planner) recordChecked(g *futago.Group, s futago.GroupState) {
	on := p.on(s.Host, g.Name)
	if s.Host == "" || on.Grant != s.Grant {
		return
	}
	checked := slices.Clone(s.Checked)
	for _, r := range on.Resources {
		switch state := verdict.State(r.Verdict); {
		case state == verdict.Absent:
			checked = slices.DeleteFunc(checked, func(name string) bool { return name == r.Name })
		case (state.Started() || state == verdict.Expected) && !slices.Contains(checked, r.Name):
			checked = append(checked, r.Name)
		}
	}
	checked = slices.DeleteFunc(checked, func(name string) bool { return groupdef.Resource(g, name) == nil })
	if !slices.Equal(checked, s.Checked) {
		s.Checked = checked
		p.record(s)
	}
}

// hasStarted reports whether a group has started on a host, whatever sambamon or nfsmon may yet find.
func hasStarted(on futago.GroupOnHost) bool {
	return on.Phase == futago.GroupRunning || on.AwaitsVerdict != ""
}
