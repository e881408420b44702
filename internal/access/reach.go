package access

import (
	"cmp"
	"iter"
	"path"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

// HasUnit reports whether a job unit is within the role's limits.
func (r *Role) HasUnit(id futago.JobID) bool {
	return r.Units == nil || slices.ContainsFunc(r.Units, func(pattern string) bool {
		ok, _ := path.Match(pattern, string(id)) // patterns are validated
		return ok
	})
}

// ReadsUnit reports whether the role, or one of a union, may read a job unit and its work.
func (r *Role) ReadsUnit(id futago.JobID) bool {
	return slices.ContainsFunc(r.Parts(), func(p *Role) bool {
		readsJobs := r.Grants("jobs", Read) || p.Grants("jobs", Read)
		return readsJobs && p.HasUnit(id)
	})
}

// CheckUnitName refuses a job unit outside the role's limits.
func (r *Role) CheckUnitName(id futago.JobID) error {
	if !r.HasUnit(id) {
		return r.Deny("access job unit %q", id)
	}
	return nil
}

// CheckUser refuses an OS user that the role does not list. "" is the agent's own.
func (r *Role) CheckUser(user string) error {
	if r.RunAs != nil && !slices.Contains(r.RunAs, user) {
		return r.Deny("act as %s, only as one of %q", cmp.Or(user, "the agent's own user"), r.RunAs)
	}
	return nil
}

// SeesCluster reports whether the role sees events and alerts that belong to no node.
// They can name any node or job unit.
func (r *Role) SeesCluster() bool {
	return slices.ContainsFunc(r.Parts(), func(p *Role) bool { return p.Scopes == nil && p.Units == nil })
}

// Reach is a role together with the current nodes and job units.
type Reach struct {
	*Role
	Index *node.Index
	// Unit returns a stored job unit, or CodeNotFound.
	Unit func(futago.JobID) (futago.JobUnit, error)
	// MonitorOn returns the node or scope of a stored monitor and the relay of its command, or CodeNotFound.
	MonitorOn func(name string) (on, commandVia futago.FacilityID, err error)
}

// Covers reports whether a node or scope is one of the role's, or below one. A scope is
// judged by its place and not by its members, which may change after a job is defined.
func (r Reach) Covers(id futago.FacilityID) bool {
	listed := func(id futago.FacilityID) bool { return slices.Contains(r.Scopes, id) }
	if r.Scopes == nil || listed(id) || slices.ContainsFunc(r.Index.ScopesOf(id), listed) {
		return true
	}
	for s, ok := r.Index.Scope(id); ok && id != futago.ScopeUnregistered; s, ok = r.Index.Scope(s.Parent) {
		if listed(s.ID) || listed(futago.ScopeAll) {
			return true
		}
	}
	return false
}

// CheckTargets refuses nodes and scopes that the role does not cover.
func (r Reach) CheckTargets(ids ...futago.FacilityID) error {
	for _, id := range ids {
		if !r.Covers(id) {
			return r.Deny("access node or scope %q", id)
		}
	}
	return nil
}

// Narrow returns the part of some nodes and scopes, or of all, that the role covers.
func (r Reach) Narrow(ids []futago.FacilityID) (covered []futago.FacilityID) {
	if len(ids) == 0 {
		ids = r.Scopes
		if ids == nil {
			ids = []futago.FacilityID{futago.ScopeAll, futago.ScopeUnregistered}
		}
	}
	for _, id := range ids {
		if _, scope := r.Index.Scope(id); scope && r.Covers(id) {
			covered = append(covered, id)
			continue
		}
		covered = append(covered, Filter(r.Index.Nodes(id), r.Covers)...)
	}
	return covered
}

// Visible returns an index of only the nodes and scopes that the role covers.
func (r Reach) Visible() *node.Index {
	if r.Scopes == nil {
		return r.Index
	}
	all := r.Index.Repository()
	all.Nodes = Filter(all.Nodes, func(n futago.Node) bool { return r.Covers(n.ID) })
	all.Scopes = Filter(all.Scopes, func(s futago.Scope) bool { return r.Covers(s.ID) })
	for i, s := range all.Scopes {
		if !r.Covers(s.Parent) {
			all.Scopes[i].Parent = ""
		}
	}
	return node.Of(all)
}

// Filter returns a new list, which is never nil.
func Filter[T any](list []T, keep func(T) bool) []T {
	kept := []T{}
	for _, v := range list {
		if keep(v) {
			kept = append(kept, v)
		}
	}
	return kept
}

// allJobs yields a job and those below it.
func allJobs(root *futago.Job) iter.Seq[*futago.Job] {
	return func(yield func(*futago.Job) bool) {
		for queue := []*futago.Job{root}; len(queue) > 0 && yield(queue[0]); queue = queue[1:] {
			for i := range queue[0].Jobs {
				queue = append(queue, &queue[0].Jobs[i])
			}
		}
	}
}

// CheckUnit refuses a job unit that acts outside the limits, itself or through those it starts.
func (r Reach) CheckUnit(u futago.JobUnit) error { return r.checkUnit(u, map[futago.JobID]bool{}) }

// CheckStored is CheckUnit for the stored unit of this name, which need not exist.
func (r Reach) CheckStored(id futago.JobID) error { return r.checkStored(id, map[futago.JobID]bool{}) }

func (r Reach) checkStored(id futago.JobID, seen map[futago.JobID]bool) error {
	if seen[id] {
		return nil
	}
	seen[id] = true
	u, err := r.Unit(id)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return r.CheckUnitName(id)
	} else if err != nil {
		return err
	}
	return r.checkUnit(u, seen)
}

func (r Reach) checkUnit(u futago.JobUnit, seen map[futago.JobID]bool) error {
	err := r.CheckUnitName(u.ID)
	for j := range allJobs(&u.Job) {
		on := futago.FacilityID(j.On) // a variable is no valid ID, so it is never covered
		switch {
		case err != nil:
			return err
		case j.Run != nil:
			err = cmp.Or(r.CheckTargets(on), r.CheckUser(j.Run.User))
		case j.Transfer != nil:
			err = cmp.Or(r.CheckTargets(on, j.Transfer.From), r.CheckUser(""))
		case j.Monitor != nil:
			err = cmp.Or(r.CheckTargets(on), r.CheckUser(""), r.checkMonitor(j.Monitor.Name, on))
		case j.Start != nil:
			err = r.checkStored(j.Start.Unit, seen)
		case j.Approval == nil && len(j.Jobs) == 0: // the agent's built-in tasks
			err = cmp.Or(r.CheckTargets(on), r.CheckUser(""))
		}
	}
	return err
}

// checkMonitor refuses a monitor that is neither the role's own nor already checks the job's
// nodes. Any other would run with its credentials, and print what it read elsewhere.
func (r Reach) checkMonitor(name string, on futago.FacilityID) error {
	if r.Scopes == nil {
		return nil
	}
	place, relay, err := r.MonitorOn(name)
	if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
		return err
	}
	if checked := (Reach{Role: &Role{Scopes: []futago.FacilityID{place}}, Index: r.Index}); err != nil || !r.Covers(place) && !checked.Covers(on) {
		return r.Deny("run monitor %q, which does not exist within its scopes", name)
	}
	if relay != "" && !r.Covers(relay) {
		return r.Deny("run monitor %q, whose command runs on a relay outside its scopes", name)
	}
	return nil
}

// CheckConditions refuses a unit that newly waits for a unit outside the limits, because its
// sessions would show how that one ends.
func (r Reach) CheckConditions(u futago.JobUnit) error {
	stored, err := r.Unit(u.ID)
	if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
		return err
	}
	known := awaited(&stored.Job)
	for _, id := range awaited(&u.Job) {
		if !r.HasUnit(id) && !slices.Contains(known, id) {
			return r.Deny("wait for job unit %q", id)
		}
	}
	return nil
}

// awaited returns the units in the conditions of a net.
func awaited(net *futago.Job) (units []futago.JobID) {
	for j := range allJobs(net) {
		if j.When == nil {
			continue
		}
		for queue := []futago.JobCondition{*j.When}; len(queue) > 0; queue = queue[1:] {
			queue = append(append(queue, queue[0].All...), queue[0].Any...)
			if queue[0].Unit != "" {
				units = append(units, queue[0].Unit)
			}
		}
	}
	return units
}

// CheckTrigger refuses a trigger that starts or watches something outside the limits.
func (r Reach) CheckTrigger(t futago.Trigger) error {
	err := r.CheckStored(t.Start.Unit)
	if t.File != nil {
		err = cmp.Or(err, r.CheckTargets(t.File.On), r.CheckUser(""))
	}
	if t.Event != nil {
		// A job session shows the event that started it.
		if !r.Grants("events", Read) {
			return r.Deny("read events, which this trigger does")
		}
		if len(t.Event.From) == 0 && !r.SeesCluster() {
			return r.Deny("watch all events; set event.from")
		}
		err = cmp.Or(err, r.CheckTargets(t.Event.From...))
	}
	return err
}

// Touches reports whether the role covers a node or scope, or one of the scope's nodes.
func (r Reach) Touches(id futago.FacilityID) bool {
	return r.Covers(id) || slices.ContainsFunc(r.Index.Nodes(id), r.Covers)
}

// MaskTrigger hides the nodes and scopes outside the limits that a trigger watches, and the
// texts that can name them.
func (r Reach) MaskTrigger(t futago.TriggerStatus) futago.TriggerStatus {
	masked := false
	mask := func(id futago.FacilityID) futago.FacilityID {
		if r.Covers(id) {
			return id
		}
		masked = true
		return futago.Masked
	}
	if t.Event != nil {
		t.Event = new(*t.Event)
		t.Event.From = slices.Clone(t.Event.From)
		for i, id := range t.Event.From {
			t.Event.From[i] = mask(id)
		}
	}
	if t.File != nil {
		t.File = new(*t.File)
		t.File.On = mask(t.File.On)
	}
	if masked && t.Problem != "" {
		t.Problem = futago.Masked
	}
	if masked && t.LeftOut != nil {
		t.LeftOut = new(*t.LeftOut)
		t.LeftOut.Why = futago.Masked
	}
	return t
}
