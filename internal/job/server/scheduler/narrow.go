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
	reached, isOpen := map[futago.FacilityID]bool{}, false
	batch.First(batch.Find(&u.Job, req.Job), func(j *futago.Job) bool {
		isOpen = isOpen || j.Start != nil || strings.Contains(j.On, "{{") // its nodes are not known yet
		for i, members := 0, scopeOf(x, j); i < len(members) && nodes != nil; i++ {
			reached[members[i]] = true
		}
		return false
	})
	for _, id := range nodes {
		if !reached[id] && !isOpen {
			return nil, workfact.NotInScopes.Error(futago.CodeInvalid, id, u.ID)
		}
	}
	return nodes, nil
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
