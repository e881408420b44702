package catalog

import (
	"context"
	"slices"
	"sync"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
)

// addPlanInputs adds what a plan needs besides the stored configuration.
func (e Editor) addPlanInputs(ctx context.Context, s *templates.Site, needsAgents bool) (err error) {
	request := e.Request
	s.ExpectedAgents, s.Declarative = request.ExpectedAgents, request.Declarative
	s.AssumesTemplates = slices.Contains(request.Assumed, resource.Anything)
	if needsAgents && e.Agents != nil {
		s.Agents, err = e.listAgents(ctx)
	}
	return err
}

// UseTemplate plans an intent and commits it in one entry.
func (e Editor) UseTemplate(ctx context.Context, in templates.TemplateIntent) (out templates.TemplateOutcome, _ error) {
	err := e.edit(ctx, func(ctx context.Context, repeated bool) (plan, error) {
		if repeated { // only the reply is needed, and a dropped template has no plan
			plans, _ := e.planIntents(ctx, e.Replica.Machine.Index(), &in)
			out = templates.OutcomeOf(plans)
			return plan{}, nil
		}
		p, isNarrow, err := e.planForOneNode(ctx, &in, &out)
		if err != nil || isNarrow {
			return p, err
		}
		return e.planUse(ctx, &in, &out)
	})
	return out, err
}

// planForOneNode reports false if an intent has no narrow plan.
func (e Editor) planForOneNode(ctx context.Context, in *templates.TemplateIntent, out *templates.TemplateOutcome) (none plan, isNarrow bool, _ error) {
	id, err := e.soleNode(ctx, in)
	if err != nil || id == "" {
		return none, false, err
	}
	e = e.narrowedTo(id)
	p, refusal := e.planUse(ctx, in, out)
	if refusal != nil {
		return none, false, nil //nolint:nilerr // the whole plan gives it, with positions in the whole monitor
	}
	if isNarrow, err = e.narrow(ctx, &p, out.Uses); err != nil || !isNarrow {
		return none, false, err
	}
	out.ChangedUses, err = p.changedUses()
	return p, true, err
}

// planUse plans an intent, and replaces out with what it does.
func (e Editor) planUse(ctx context.Context, in *templates.TemplateIntent, out *templates.TemplateOutcome) (p plan, _ error) {
	x := e.Replica.Machine.Index()
	plans, err := e.planIntents(ctx, x, in)
	*out = templates.OutcomeOf(plans)
	if err != nil {
		return p, err
	}
	draft := x.Edit()
	var writes templates.Writes
	for i := range plans {
		if err := writes.Add(&plans[i], draft); err != nil {
			return p, err
		}
	}
	p, out.Differences, err = e.planSite(ctx, x, draft, &writes)
	return p, err
}

// planIntents returns a plan for each use that an intent changes. No two of them share a monitor.
func (e Editor) planIntents(ctx context.Context, x *node.Index, in *templates.TemplateIntent) ([]templates.Plan, error) {
	site, err := e.readSite(ctx, x)
	if err != nil {
		return nil, err
	}
	intents, err := in.Each(site.all, site.Site)
	plans := make([]templates.Plan, len(intents))
	for i := 0; err == nil && i < len(intents); i++ {
		plans[i], err = e.planIntent(ctx, site.all, site.Site, &intents[i])
	}
	return plans, err
}

func (e Editor) planIntent(ctx context.Context, all []templates.Available, site templates.Site, in *templates.TemplateIntent) (none templates.Plan, _ error) {
	request := in.Request()
	t, err := templates.FindFor(all, site, in.Template, &request)
	if err != nil {
		return none, err
	}
	if err := e.addPlanInputs(ctx, &site, request.Applies()); err != nil {
		return none, err
	}
	if t.Account != "" {
		credentials, err := monitoring.Credentials.All(ctx, e.Replica.Records())
		if err != nil {
			return none, err
		}
		site.Credentials = monitoring.NewCredentialSet(credentials)
	}
	site.InUse = e.inUse(ctx)
	return t.Plan(site, request)
}

// editWithTemplates makes an edit of nodes and scopes in which each node keeps its templates, or gets those that it names.
func (e Editor) editWithTemplates(ctx context.Context, x *node.Index, draft *node.Edit, edit func(*node.Edit) error) (none templates.Writes, _ error) {
	var unreadable error
	survey := sync.OnceValue(func() (s templates.Survey) { // most edits do not need it
		s, unreadable = Survey(ctx, e.Replica)
		return s
	})
	draft.Pin(func(scope futago.FacilityID) bool { return survey().IsScope(scope) })
	if err := edit(draft); err != nil {
		return none, err
	}
	c, err := draft.Change()
	if err != nil {
		return none, err
	}
	if unreadable != nil || !templates.Affects(draft, x, c) {
		return none, unreadable
	}
	s, err := e.readSite(ctx, x)
	if err != nil {
		return none, err
	}
	if err := e.addPlanInputs(ctx, &s.Site, templates.NamesAgentTemplate(s.all, c.Nodes)); err != nil {
		return none, err
	}
	return templates.Complete(draft, s.all, s.Site)
}
