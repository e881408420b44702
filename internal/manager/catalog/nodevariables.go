package catalog

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/secretvar"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// SealNodeVariables seals the variables of stored nodes that are secrets by their names.
var SealNodeVariables = task.Migration{Name: "named secrets of nodes", Version: clusterversion.V9, Run: sealNodeVariables}

// sealBatch is how many nodes one entry of the migration has.
const sealBatch = 200

func sealNodeVariables(ctx context.Context, m task.Migrating) error {
	e := editorOf(m)
	for {
		x := m.Replica.Machine.Index()
		var nodes []futago.Node
		for _, n := range x.Members(futago.ScopeAll) {
			if len(nodes) < sealBatch && len(unsealed(n)) > 0 {
				nodes = append(nodes, *n)
			}
		}
		if nodes == nil {
			return nil
		}
		if err := e.sealVariables(ctx, nodes); err != nil {
			return err
		}
		change := &command.ChangeRepository{Revision: x.Revision(), Change: futago.RepositoryChange{Nodes: nodes}}
		if err := e.Propose(ctx, task.NewID(), change); err != nil {
			return err
		}
	}
}

// unsealed returns the secret variables that a node has in clear.
func unsealed(n *futago.Node) (variables []string) {
	for name, value := range n.Variables {
		if n.IsSecret(name) && !futago.Secret(value).Sealed() {
			variables = append(variables, name)
		}
	}
	slices.Sort(variables)
	return variables
}

// sealVariables seals the secret variables of nodes as those of jobs are, so that an order can have them.
// One that the site compares or selects by is declared plain instead.
func (e Editor) sealVariables(ctx context.Context, nodes []futago.Node) error {
	if e.Replica.Machine.Version() < clusterversion.V9 {
		return nil
	}
	isRead := map[string]bool{}
	for i := range nodes {
		n := &nodes[i]
		for _, name := range unsealed(n) {
			var err error
			if _, known := isRead[name]; !known {
				if isRead[name], err = e.readsVariable(ctx, name); err != nil {
					return err
				}
			}
			if isRead[name] {
				n.PlainVariables = append(slices.Clone(n.PlainVariables), name)
				continue
			}
			sealed, err := e.Keys.Seal(kinds.JobSecretPrefix + n.Variables[name])
			if err != nil {
				return err
			}
			n.Variables = maps.Clone(n.Variables)
			n.Variables[name] = sealed.Reveal()
		}
	}
	return nil
}

// readsVariable reports whether a job, route or silence uses a node's variable where a secret cannot be.
func (e Editor) readsVariable(ctx context.Context, name string) (bool, error) {
	units, errUnits := e.Replica.Store.JobUnits(ctx)
	routes, errRoutes := alert.Routes.All(ctx, e.Replica.Records())
	silences, errSilences := alert.Silences.All(ctx, e.Replica.Records())
	isRead := slices.ContainsFunc(units, func(u futago.JobUnit) bool { return secretvar.IsRead(&u.Job, "node."+name) }) ||
		slices.ContainsFunc(routes, func(r alert.Route) bool { return selectsBy(&r.Selector, name) }) ||
		slices.ContainsFunc(silences, func(s alert.Silence) bool { return selectsBy(&s.Selector, name) })
	return isRead, cmp.Or(errUnits, errRoutes, errSilences)
}

func selectsBy(s *alert.Selector, variable string) bool {
	found := s.Variables[variable] != ""
	for i := range s.Except {
		found = found || s.Except[i].Variables[variable] != ""
	}
	return found
}
