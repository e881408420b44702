package jobservice

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/server/remote"
)

// doubts says where jobs of a unit would not run now, for nodes and agents may come later.
func (s Service) doubts(ctx context.Context, request *resource.Request, u *futago.JobUnit) (list []string) {
	x, err := s.Repository(ctx)
	if err != nil {
		return []string{"cannot check whether its nodes exist: " + err.Error()}
	}
	agents, err := s.AgentList(ctx)
	if err != nil {
		list = append(list, "cannot check which nodes have an agent: "+err.Error())
	}
	served := map[futago.FacilityID]bool{}
	for i := range agents {
		for _, node := range agents[i].Serves {
			served[node] = agents[i].Connected || served[node]
		}
	}
	var places []futago.FacilityID
	jobs := map[futago.FacilityID][]string{}
	needsAgent, onlyAgent := map[futago.FacilityID]bool{}, map[futago.FacilityID]bool{}
	eachPlace(&u.Job, func(job *futago.Job, at futago.FacilityID) {
		needsAgent[at] = needsAgent[at] || job.Monitor == nil && job.Balancer.IsZero()
		onlyAgent[at] = onlyAgent[at] || job.File != nil || job.HTTP != nil || job.Transfer != nil && job.Transfer.From == at
		if jobs[at] == nil {
			places = append(places, at)
		}
		jobs[at] = append(jobs[at], string(job.ID))
	})
	agentless := remote.Serves(ctx, s.Env, x)
	for _, at := range places {
		if request.Assumes(resource.Target{Class: resource.ClassFacility, Name: string(at)}) {
			continue
		}
		if doubt := doubtOf(x, at, func(node futago.FacilityID) bool {
			return served[node] || err != nil || !needsAgent[at] || !onlyAgent[at] && agentless(node)
		}); doubt != "" {
			list = append(list, fmt.Sprintf("%s: %s", strings.Join(jobs[at], ", "), doubt))
		}
	}
	return list
}

// eachPlace calls f for each node and scope that a job and those in it name. One that a
// variable names is known later.
func eachPlace(j *futago.Job, f func(job *futago.Job, at futago.FacilityID)) {
	if p := futago.ParseJobText(j.On); len(p) == 1 && p[0].Variable == "" {
		f(j, futago.FacilityID(j.On))
	}
	if j.Transfer != nil {
		f(j, j.Transfer.From)
	}
	for i := range j.Jobs {
		eachPlace(&j.Jobs[i], f)
	}
}

// doubtOf says what is wrong with a place for jobs, "" for nothing.
func doubtOf(x *node.Index, at futago.FacilityID, served func(futago.FacilityID) bool) string {
	n, node := x.Node(at)
	_, scope := x.Scope(at)
	nodes := slices.DeleteFunc(slices.Clone(x.Nodes(at)), func(id futago.FacilityID) bool {
		n, _ := x.Node(id)
		return n.Unmanaged
	})
	alone := slices.DeleteFunc(slices.Clone(nodes), served)
	switch {
	case !node && !scope:
		return fmt.Sprintf("there is no node or scope %s", at)
	case node && n.Unmanaged:
		return fmt.Sprintf("node %s is not managed", at)
	case len(nodes) == 0:
		return fmt.Sprintf("scope %s has no managed nodes", at)
	case len(alone) == 0:
		return ""
	case node:
		return fmt.Sprintf("no agent serves node %s now", at)
	case len(alone) == len(nodes):
		return fmt.Sprintf("no agent serves any node of scope %s now", at)
	default:
		return fmt.Sprintf("no agent serves %s of scope %s now", few(alone), at)
	}
}

// few names some nodes, and counts the others.
func few(nodes []futago.FacilityID) string {
	const most = 4
	text := strings.Trim(fmt.Sprint(nodes[:min(len(nodes), most)]), "[]")
	if n := len(nodes) - most; n > 0 {
		text += fmt.Sprintf(" and %d more", n)
	}
	return text
}
