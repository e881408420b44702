package configdir

import (
	"context"
	"net/http"
	"net/url"
	"slices"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/resource/loss"
	"github.com/futago/futago/internal/site/kinds"
)

// The manager says what each request would end by itself, in a dry run. A plan merges those answers, and leaves
// out what its other requests prevent. So its warnings are the same whether or not it is applied.

// collectLosses sends a dry run and adds what it would end to the plan. It passes on the other warnings.
func (p *Plan) collectLosses(ctx context.Context, send sender) error {
	answer, warnings, err := p.dryRun(ctx, send)
	p.losses = append(p.losses, answer...)
	worded := loss.Warnings(answer)
	for _, text := range warnings {
		if !slices.Contains(worded, text) {
			p.client.Warn(text)
		}
	}
	return err
}

func (p *Plan) dryRun(ctx context.Context, send sender) (losses []effect.Loss, warnings []string, _ error) {
	answer := effect.Receiver{WantsChanges: true}
	c := p.client.WithReceiver(&answer).WithWarnings(func(text string) { warnings = append(warnings, text) })
	err := send(ctx, c)
	return answer.Report.Losses, warnings, err
}

// preview asks what a request would end, keeps the losses that a test accepts, and reports whether the manager
// has named any. The request may be valid only after earlier ones, so a refusal is no error here.
func (p *Plan) preview(ctx context.Context, send sender, keep func(effect.Object) bool) (isAnswered bool) {
	losses, _, _ := p.dryRun(ctx, send) // the request itself reports a refusal that remains
	for _, l := range losses {
		if keep(l.Of) {
			p.losses = append(p.losses, l)
		}
	}
	return len(losses) > 0
}

// previewLosses adds the losses of the requests that have not been validated.
func (p *Plan) previewLosses(ctx context.Context) {
	removed := map[effect.Object]bool{}
	for _, r := range p.removals {
		removed[effect.Object{Kind: r.info.Plural, Name: r.name}] = true
	}
	// A forced removal also takes along the users that the plan would have changed before.
	isRemoved := func(o effect.Object) bool { return removed[o] }
	for i := range p.removals {
		r := &p.removals[i]
		r.isPreviewed = p.preview(ctx, func(ctx context.Context, c *client.Client) error {
			return c.Do(ctx, http.MethodDelete, r.request(url.Values{"dry_run": {"true"}, "force": {"true"}}), newKey(), nil, nil)
		}, isRemoved)
	}
	rewritten := map[string]bool{}
	for _, o := range p.differing[monitoring.Monitors] {
		rewritten[o.name] = true
	}
	// A monitor that the plan changes may follow its nodes to their new scope.
	staysTrue := func(o effect.Object) bool {
		if o.Kind == kinds.Nodes.Plural {
			return p.pruned[resource.Target{Class: resource.ClassFacility, Name: o.Name}]
		}
		return o.Kind == monitoring.Monitors.Plural && !rewritten[o.Name]
	}
	for _, steps := range [][]step{p.writes, p.owners, p.facilityRemovals} {
		for i := range steps {
			if steps[i].preview != nil {
				steps[i].isPreviewed = p.preview(ctx, steps[i].preview, staysTrue)
			}
		}
	}
}
