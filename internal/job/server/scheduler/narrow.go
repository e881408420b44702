package scheduler

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/task"
)

// Narrowing returns the sorted nodes to which a request narrows its start, or nil.
// It refuses one on which the start can run nothing.
func Narrowing(replica *task.Replica, u *futago.JobUnit, req batch.BusinessDays) (nodes []futago.FacilityID, _ error) {
	x := replica.Machine.Index()
	for _, id := range req.On {
		members := x.Nodes(id)
		if len(members) == 0 {
			return nil, futago.Errorf(futago.CodeNotFound, "there is no node or scope %q", id).WithAction("see futago nodes and futago scopes")
		}
		nodes = append(nodes, members...)
	}
	slices.Sort(nodes)
	nodes = slices.Compact(nodes)
	if len(nodes) > batch.MaxNarrowed {
		return nil, futago.Errorf(futago.CodeInvalid, "on: a start can name at most %d nodes", batch.MaxNarrowed)
	}
	if missed := unreached(x, batch.Find(&u.Job, req.Job), nodes); len(missed) > 0 {
		return nil, workfact.NotInScopes.Error(futago.CodeInvalid, missed[0], u.ID)
	}
	return nodes, nil
}

// unreached returns those of some nodes that are in no scope of a job or net.
func unreached(x *node.Index, top *futago.Job, nodes []futago.FacilityID) []futago.FacilityID {
	if len(nodes) == 0 {
		return nil
	}
	reached, isOpen := map[futago.FacilityID]bool{}, false
	batch.First(top, func(j *futago.Job) bool {
		isOpen = isOpen || j.Start != nil || strings.Contains(j.On, "{{") // its nodes are not known yet
		for _, id := range scopeOf(x, j) {
			reached[id] = true
		}
		return false
	})
	return slices.DeleteFunc(slices.Clone(nodes), func(id futago.FacilityID) bool { return reached[id] || isOpen })
}

// checkNarrowed refuses a session whose nodes have left its scopes. An operator may continue with those that remain.
func checkNarrowed(x *node.Index, js *futago.JobSession) error {
	if js.Trigger.Run != "" { // a nested unit may be for other scopes
		return nil
	}
	missed := unreached(x, batch.Find(&js.Unit.Job, js.Job), js.Trigger.Nodes)
	mayContinue := js.Trigger.Kind == "manual" && len(missed) < len(js.Trigger.Nodes)
	if len(missed) == 0 || mayContinue {
		return nil
	}
	return workfact.NotInScopes.Error(futago.CodeInvalid, missed[0], js.Unit.ID)
}

// scopeOf returns the nodes of a job that runs on a scope, and otherwise nil.
func scopeOf(x *node.Index, j *futago.Job) []futago.FacilityID {
	_, isScope := x.Scope(futago.FacilityID(j.On))
	if !isScope {
		return nil
	}
	return x.Nodes(futago.FacilityID(j.On))
}

// skipOtherScopes skips the jobs of a narrowed session whose scopes have none of its nodes.
func skipOtherScopes(x *node.Index, js *futago.JobSession) error {
	if len(js.Trigger.Nodes) == 0 {
		return nil
	}
	if err := checkNarrowed(x, js); err != nil {
		return err
	}
	var others []futago.JobID
	batch.First(batch.Find(&js.Unit.Job, js.Job), func(j *futago.Job) bool {
		members := scopeOf(x, j)
		if members != nil && !slices.ContainsFunc(members, js.Trigger.Reaches) {
			others = append(others, j.ID)
		}
		return false
	})
	user := ""
	if js.Trigger.Kind == "manual" {
		user = js.Trigger.By
	}
	_, err := SkipJobs(js, others, user)
	return err
}
