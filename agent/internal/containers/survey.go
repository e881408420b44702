package containers

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"golang.org/x/sync/errgroup"
)

const (
	maxContainers = 1000 // that run
	parallel      = 8
)

// sighting is what one check has read of the newest container of a service.
type sighting struct {
	container
	id    string
	swarm bool
	stats stats
}

// survey is what one check has read of a runtime.
type survey struct {
	product product
	running int
	// newest is by service, and names has the service of every container by its ID.
	newest map[string]*sighting
	names  map[string]string
}

// survey reads the active containers, and the others whose service or ID is known.
func (a api) survey(ctx context.Context, p product, all []listed, known map[string]bool) (*survey, error) {
	s := &survey{product: p, newest: map[string]*sighting{}, names: map[string]string{}}
	newest := map[string]*listed{}
	for i := range all {
		c := &all[i]
		name := c.service()
		s.names[c.ID] = name
		if c.State == "running" {
			s.running++
		}
		ofInterest := active(c.State) || known[name] || known[c.ID]
		if ofInterest && (newest[name] == nil || c.supersedes(newest[name])) {
			newest[name] = c
		}
	}
	if s.running > maxContainers {
		return nil, fmt.Errorf("there are %d; the limit is %d", s.running, maxContainers)
	}
	var mu sync.Mutex
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallel)
	for name, c := range newest {
		group.Go(func() error {
			seen, err := a.sight(ctx, p, c)
			if errors.Is(err, errGone) {
				return nil
			}
			mu.Lock()
			defer mu.Unlock()
			s.newest[name] = seen
			return err
		})
	}
	return s, group.Wait()
}

// supersedes chooses between two tasks of one slot. Swarm keeps those that have exited.
func (c *listed) supersedes(other *listed) bool {
	if active(c.State) != active(other.State) {
		return active(c.State)
	}
	return c.Created > other.Created
}

func (a api) sight(ctx context.Context, p product, c *listed) (seen *sighting, err error) {
	seen = &sighting{id: c.ID, swarm: c.Labels.Task != ""}
	if seen.container, err = a.inspect(ctx, c.ID); err != nil {
		return nil, err
	}
	state := &seen.State
	switch {
	case state.Status == "running":
		seen.stats, _ = a.stats(ctx, c.ID) // a host may lack control groups
	case p.isPodman() && !alive(state.Status):
		state.StoppedByUser = a.exitRecord(ctx, c.ID).StoppedByUser
	}
	if p.isPodman() && !state.StartedAt.IsZero() {
		state.Error = "" // it also has those of other commands than start
	}
	return seen, nil
}
