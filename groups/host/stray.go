package host

import (
	"context"
	"strings"
	"time"

	"github.com/futago/futago/groups/resource"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
)

// stray is what this host runs of a group by itself.
type stray struct {
	problem string // "" for nothing
	enabled bool   // the group cannot be started here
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
	g.mu.Unlock()
	var (
		found    stray
		problems []string
	)
	for i := range resources {
		one, cancel := context.WithTimeout(ctx, findTime)
		problem, enabled := resource.Stray(one, &resources[i], here)
		cancel()
		if problem != "" {
			problems = append(problems, problem)
		}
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
