package configdir

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/site/silenceloss"
)

// No file has the temporary silences, so they cannot follow a rename. A plan takes what it removes out of them.

// removes reports whether a target no longer exists after the plan.
func (p *Plan) removes(t resource.Target) bool {
	return (p.pruned[t] || p.droppedCopies[t]) && !p.provided[t]
}

// preventsRemoval reports whether the manager would refuse one of the plan's removals for a reference of a silence.
// It takes a node out of the silences itself.
func (p *Plan) preventsRemoval(r resource.Ref) bool {
	if r.Pattern || !p.removes(r.Target()) {
		return false
	}
	if r.Class != resource.ClassFacility {
		return true
	}
	_, isNode := p.templates.Index.Node(futago.FacilityID(r.Name))
	return !isNode
}

// addSilenceEnds narrows or removes the temporary silences that would prevent a removal, and settles which silences
// the plan reports as lost. The manager's answers do not know of the plan's own writes of silences.
func (p *Plan) addSilenceEnds(ctx context.Context) error {
	if len(p.pruned)+len(p.droppedCopies) == 0 {
		return nil
	}
	for _, o := range p.differing[alert.Silences] {
		p.forgetLossesOfSilence(o.name)
	}
	var stored []alert.Silence
	err := p.client.Get(ctx, alert.Silences.Path(), nil, &stored)
	if futago.CodeOf(err) == futago.CodeForbidden { // the manager still refuses the removal itself
		return nil
	}
	for i := range stored {
		s := &stored[i]
		isTemporary := s.Temporary || alertSilence.MatchString(s.Name)
		isInFiles := p.provided[resource.Target{Class: alert.Silences.Class, Name: s.Name}]
		if isTemporary && !isInFiles && slices.ContainsFunc(alert.Silences.References(s), p.preventsRemoval) {
			p.addSilenceEnd(s)
		}
	}
	return err
}

func (p *Plan) addSilenceEnd(s *alert.Silence) {
	left := silenceloss.OfSilence(*s, p.removes)
	p.forgetLossesOfSilence(s.Name)
	for i := 0; !alert.Silences.Ended(s, time.Now()) && i < len(left.Lost); i++ {
		p.losses = append(p.losses, effect.Loss{Kind: effect.LostSilence, What: left.What(left.Lost[i]), NeedsForce: !time.Now().Before(s.From)})
	}
	silences := section{alert.Silences, alert.Silences.Describe()}
	p.silenceEnds = append(p.silenceEnds, step{file: "pruning", run: func(ctx context.Context, c *client.Client, key string) error {
		c = c.WithoutWarnings() // the plan has named what ends
		if left.Rest != nil {
			return c.Do(ctx, http.MethodPost, alert.Silences.Path(), key, []*alert.Silence{left.Rest}, nil)
		}
		err := c.Do(ctx, http.MethodDelete, silences.pathOf(s.Name), key, nil, nil)
		if futago.CodeOf(err) == futago.CodeNotFound {
			return nil
		}
		return err
	}})
}

func (p *Plan) forgetLossesOfSilence(name string) {
	p.losses = slices.DeleteFunc(p.losses, func(l effect.Loss) bool { return l.Kind == effect.LostSilence && silenceloss.IsOfSilence(l.What, name) })
}
