package host

import (
	"context"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/host/observe"
	"github.com/futago/futago/internal/failover/host/resource"
	"github.com/futago/futago/internal/futago"
)

const (
	// surveyPause is the time between two observations of all resources.
	surveyPause = 10 * time.Second
	// probeLimit ends a probe that hangs in spite of its own timeout.
	probeLimit = 5 * time.Minute
)

// survey is what this host has observed of a group's resources. The group's mu guards it.
type survey struct {
	found map[string]finding // by resource
	// cancel abandons the observations in flight, whose results are then discarded.
	cancel context.CancelFunc
	wake   chan struct{}
}

// finding is the latest observation of one resource.
type finding struct {
	observe.Answer
	observe.Setup
	// fresh means that the leader may base a grant on the answer.
	fresh bool
}

func newSurvey() survey {
	return survey{found: map[string]finding{}, cancel: func() {}, wake: make(chan struct{}, 1)}
}

// expire has every resource observed again. The old answers are shown until then.
func (s *survey) expire() {
	s.outdate()
	wake(s.wake)
}

// outdate makes the answers, and those in flight, unusable for a grant.
func (s *survey) outdate() {
	s.cancel()
	for name, f := range s.found {
		f.fresh = false
		s.found[name] = f
	}
}

// starts discards what was observed of a resource that the group is about to start.
func (s *survey) starts(name string) {
	s.cancel()
	s.record(name, "")
}

// ordered applies a new order.
func (s *survey) ordered(was, now *futago.GroupOrder) {
	requested := now.Survey != 0 && now.Survey != was.Survey
	if requested || !reflect.DeepEqual(was.Group.Resources, now.Group.Resources) {
		s.expire()
	}
}

// record replaces a resource's answer with what a start or a stop implies.
func (s *survey) record(name string, p futago.Presence) {
	s.found[name] = finding{Presence: p, Setup: s.found[name].Setup, fresh: p != ""}
}

// keepSurvey observes the group's resources until ctx ends.
func (g *group) keepSurvey(ctx context.Context) {
	periodic := time.NewTicker(surveyPause)
	defer periodic.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-g.survey.wake:
			g.surveyOnce(ctx, false)
		case <-periodic.C:
			g.surveyOnce(ctx, true)
		}
	}
}

// surveyOnce observes in parallel all resources, or only those without a fresh answer.
func (g *group) surveyOnce(parent context.Context, all bool) {
	ctx, cancel := context.WithCancel(parent)
	defer cancel()
	var probes sync.WaitGroup
	g.mu.Lock()
	g.survey.cancel = cancel
	def, env, started := g.order.Group, g.env(), g.alive()
	before := g.surveyed()
	for i := range def.Resources {
		r := &def.Resources[i]
		if !groupdef.Observable(r) || !all && g.survey.found[r.Name].fresh {
			continue
		}
		probes.Go(func() {
			f := probe(ctx, env, &def, r, started)
			g.mu.Lock()
			defer g.mu.Unlock()
			// A stop that has completed meanwhile is newer than an inspection of the running resource.
			overtaken := started && g.survey.found[r.Name].fresh
			if ctx.Err() == nil && !overtaken {
				g.survey.found[r.Name] = f
			}
		})
	}
	g.mu.Unlock()
	probes.Wait()
	g.mu.Lock()
	after := g.surveyed()
	g.mu.Unlock()
	if reflect.DeepEqual(before, after) && all {
		return
	}
	g.h.changed()
	if after.Stray != "" && after.Stray != before.Stray {
		g.h.log.Warn("this host runs a part of a group outside its control", "group", g.name, "problem", after.Stray)
		g.report(parent, groupfact.StrayFound.New(g.h.o.Host, after.StrayFact))
	}
}

// probe observes one resource. While the group is started here, only its setup is inspected.
func probe(ctx context.Context, env resource.Env, g *futago.Group, def *futago.GroupResource, started bool) finding {
	r, err := resource.New(env, *def)
	if err != nil {
		return finding{Presence: futago.PresenceUnfit, Cause: fact.Of(err), fresh: !started}
	}
	ctx, cancel := context.WithTimeout(ctx, probeLimit)
	defer cancel()
	result := make(chan finding, 1)
	err = call(ctx, func(ctx context.Context) error {
		f := finding{fresh: !started}
		inspector, ok := r.(observe.Inspector)
		if ok {
			f.Setup = inspector.Inspect(ctx, started)
		}
		prober, ok := r.(observe.Prober)
		if ok && !started {
			f.Answer = prober.Probe(ctx, contextOf(g, def))
		}
		result <- f
		return nil
	})
	if err != nil {
		return finding{Answer: observe.CannotTell(err), fresh: !started}
	}
	return <-result
}

// contextOf says what the group would provide to a resource before it starts that.
func contextOf(g *futago.Group, def *futago.GroupResource) observe.Context {
	c := observe.Context{First: true}
	for _, r := range groupdef.Before(g, def) {
		c.First = c.First && r.Address != nil
		c.Scripted = c.Scripted || r.Exec != nil
		disk := groupdef.MountPoint(r)
		if disk != "" {
			c.Disks = append(c.Disks, disk)
		}
	}
	return c
}

// surveyed returns the fields of the group's report that come from the survey. The caller holds mu.
func (g *group) surveyed() (on futago.GroupOnHost) {
	started := g.alive()
	on.Survey = futago.GroupSurvey{Request: g.order.Survey, Revision: g.order.Group.Revision, Complete: !started}
	var outside []*futago.Fact
	for i := range g.order.Group.Resources {
		r := &g.order.Group.Resources[i]
		if !groupdef.Observable(r) {
			continue
		}
		f := g.survey.found[r.Name]
		if started {
			f.Answer = observe.Answer{}
		}
		on.Survey.Complete = on.Survey.Complete && f.fresh
		if f.Presence != "" || f.Warning != nil {
			on.Survey.Answers = append(on.Survey.Answers, futago.ResourceAnswer{Resource: r.Name, Presence: f.Presence, Cause: f.Cause, Warning: f.Warning})
		}
		if f.Presence == futago.PresenceRunning {
			on.StrayRuns = true
			outside = append(outside, f.Cause)
		}
		if f.SelfStart != nil {
			outside = append(outside, f.SelfStart)
		}
		if f.Refused && !started {
			on.UnfitFact = f.SelfStart
		}
	}
	if outside != nil {
		on.StrayFact = fact.All(slices.CompactFunc(outside, func(a, b *futago.Fact) bool { return reflect.DeepEqual(a, b) })...)
		on.Stray = fact.Text(on.StrayFact)
	}
	return on
}

// addSurvey completes a report. The caller holds mu.
func (g *group) addSurvey(on *futago.GroupOnHost) {
	s := g.surveyed()
	on.Survey = s.Survey
	on.Stray, on.StrayFact, on.StrayRuns = s.Stray, s.StrayFact, s.StrayRuns
	if on.Unfit == "" && s.UnfitFact != nil {
		on.Unfit, on.UnfitFact = fact.Text(s.UnfitFact), s.UnfitFact
	}
}

// refused reports whether the resource's start began nothing, so that its stop says nothing about the host.
func (m *member) refused() bool {
	r, ok := m.r.(observe.Refuser)
	return ok && r.Refused()
}
