package host

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/groups/internal/observe"
	"github.com/futago/futago/groups/resource"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/private"
)

// stray is what this host runs of a group by itself.
type stray struct {
	problem string // "" for nothing
	runs    bool   // it is not only enabled
	enabled bool   // the group cannot be started here
	unfit   string // why a resource that does not run could not be started here
}

// strayPause is between two looks for it.
const strayPause = 10 * time.Second

// lookForStrays looks again and again until ctx ends.
func (h *Host) lookForStrays(ctx context.Context) {
	for ctx.Err() == nil {
		for _, g := range h.all() {
			g.lookForStrays(ctx)
		}
		pause(ctx, strayPause)
	}
}

func (g *group) lookForStrays(ctx context.Context) {
	g.mu.Lock()
	resources, here := g.order.Group.Resources, g.alive()
	env := g.env()
	g.mu.Unlock()
	var (
		found    stray
		problems []string
	)
	for i := range resources {
		one, cancel := context.WithTimeout(ctx, findTime)
		problem, enabled, runs := resource.FindStray(one, private.Key{}, &resources[i], here)
		cancel()
		if problem == "" && !here {
			var unfit string
			problem, unfit = observeStandby(ctx, env, resources[i])
			runs = problem != ""
			found.unfit = cmp.Or(found.unfit, unfit)
		}
		if problem != "" {
			problems = append(problems, problem)
		}
		found.runs = found.runs || runs
		found.enabled = found.enabled || enabled
	}
	found.problem = strings.Join(problems, "; ")
	g.mu.Lock()
	changed := found != g.stray && here == g.alive() // what was begun meanwhile is no stray
	if changed {
		g.stray = found
	}
	g.mu.Unlock()
	if !changed {
		return
	}
	g.h.changed()
	if found.problem != "" {
		g.h.log.Warn("this host runs a part of a group outside its control", "group", g.name, "problem", found.problem)
		g.report(ctx, groupfact.StrayFound.New(g.h.o.Host, fact.Sentence(found.problem)))
	}
}

// observeStandby asks a resource's own status action on a host that does not run its group.
func observeStandby(ctx context.Context, env resource.Env, def futago.GroupResource) (problem, unfit string) {
	r, _ := resource.New(env, def) // a start reports an unknown kind
	standby, ok := r.(observe.Standby)
	if !ok {
		return "", ""
	}
	found, err := standby.ObserveStandby(ctx)
	switch {
	case err != nil:
		return "", def.Name + ": " + err.Error()
	case found.Condition == observe.Running:
		return def.Name + " runs here without the group", ""
	}
	return "", ""
}
