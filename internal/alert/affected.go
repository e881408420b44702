package alert

import (
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// MaxAffected is how many nodes, and how many outer units, an alert lists.
const MaxAffected = 100

// Affected is where a job or a pair has a problem. It is not part of the subject, because it changes while the alert is open.
type Affected struct {
	Nodes []futago.FacilityID `json:"nodes,omitempty"`
	Units []futago.JobID      `json:"units,omitempty" doc:"The units that have failed because they started the alert's unit."`
	Pair  string              `json:"pair,omitzero" doc:"The pair of a failover group's alert."`
	Host  futago.FacilityID   `json:"host,omitzero" doc:"The pair's node that the alert is about, unless it is about the group itself."`
}

// affect stores what a signal affects.
func (s *State) affect(a *Alert, next Affected) {
	if next.Pair != "" {
		s.affectPair(a, next)
		return
	}
	if len(next.Nodes) > 0 {
		a.Affects.Nodes = next.Nodes[:min(len(next.Nodes), MaxAffected)]
		s.policy.forget(a)
	}
	if len(next.Units) > 0 {
		a.Affects.Units = next.Units[:min(len(next.Units), MaxAffected)]
		s.policy.forget(a)
	}
}

// renew ends what has kept an alert quiet, and reports whether there was any such thing.
func (s *State) renew(a *Alert, now time.Time) bool {
	quiet := a.Ack != nil || a.HasOwnSilence()
	if !quiet {
		return false
	}
	a.Ack = nil
	a.Renewed = true
	s.policy.forget(a)
	if a.Source == FromMonitor && a.Concern != Failure {
		s.log(a, now, "the acknowledgement ended because the problem was gone and has returned")
	} else {
		s.log(a, now, "the acknowledgement ended because the alert got worse")
	}
	return true
}

// nodes returns those by which an alert is selected. "" stands for the ones that a full list may lack.
func (a *Alert) nodes() (list []string) {
	for _, node := range a.Affects.Nodes {
		list = append(list, string(node))
	}
	if len(list) == 0 || len(list) == MaxAffected {
		list = append(list, a.Node)
	}
	return list
}

// candidatesOf is [policy.candidates] for all nodes of an alert.
func (p *policy) candidatesOf(x byPlace, a *Alert) (list []int) {
	for _, node := range a.nodes() {
		list = p.candidates(x, node, list)
	}
	if a.monitorNode() != "" {
		list = p.candidates(x, a.monitorNode(), list)
	}
	return list
}

// selects reports whether a selector takes an alert by any of its nodes. It ignores the calendar.
func (p *policy) selects(s *Selector, a *Alert) bool {
	if a.Affects.Nodes == nil {
		return p.selectsOn(s, a, a.Node)
	}
	withoutNode := a.Affects.Pair != "" && p.selectsOn(s, a, a.Node) // as in releases that gave it no nodes
	return withoutNode || slices.ContainsFunc(a.nodes(), func(node string) bool { return p.selectsOn(s, a, node) })
}

// selectsOn is [policy.selects] for one node, and any of the units.
func (p *policy) selectsOn(s *Selector, a *Alert, node string) bool {
	if node == a.Node && a.Affects.Units == nil {
		return p.selectsView(s, a)
	}
	view := *a
	view.Node = node
	return p.selectsView(s, &view) || slices.ContainsFunc(a.Affects.Units, func(unit futago.JobID) bool {
		view.Key = string(unit)
		view.Unit = string(unit)
		return p.selectsView(s, &view)
	})
}

// silenceOfAll names a silence if each node of an alert has one. exact are those of its subject.
func (p *policy) silenceOfAll(a *Alert, exact []int) (name string) {
	x := &p.silencing
	if a.Affects.Pair != "" {
		return p.silenceOfPair(a, exact)
	}
	for _, node := range a.nodes() {
		list := p.candidates(x.index, node, exact)
		k := slices.IndexFunc(list, func(i int) bool {
			lapsed := a.Renewed && x.list[i].Subject != nil && strings.HasPrefix(x.list[i].Name, OwnSilence)
			return !lapsed && p.selectsOn(&x.list[i].Selector, a, node)
		})
		if k < 0 {
			return ""
		}
		name = x.list[list[k]].Name
	}
	return name
}

// titleWithUnit adds the unit to the title of an alert whose key is SESSION/JOB.
func titleWithUnit(s Subject, unit string) string {
	first, _, ofJob := strings.Cut(s.Key, "/")
	if unit == "" || !ofJob || first == unit {
		return s.Title()
	}
	return s.Title() + " (" + unit + ")"
}
