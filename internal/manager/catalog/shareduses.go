package catalog

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource"
)

// keepUses lets a write of a template's shared monitor leave the nodes alone that it does not name.
// A patch and a write with If-Match build on the stored list, so they are taken as they are. A new monitor
// from an earlier release gets its origin. It returns warnings, and the templates' monitors that must give up their names.
func (e Editor) keepUses(ctx context.Context, k resource.Kind, c *resource.Change) (w templates.Writes, _ error) {
	if k != monitoring.Monitors || len(c.Set) == 0 {
		return w, nil
	}
	list := make([]monitoring.Monitor, len(c.Set))
	for i, doc := range c.Set {
		_ = json.Unmarshal(doc, &list[i]) // planning reports an invalid one
	}
	s, err := viewSite(ctx, e.Replica, e.Replica.Machine.Index())
	if err != nil {
		return w, err
	}
	s.Monitors = concernedBy(list, s.Monitors)
	if !slices.Contains(c.Assumed, templates.Planned) {
		s.InUse = e.inUse(ctx)
		if w, err = templates.Displace(s.all, &s.Site, list); err != nil {
			return w, err
		}
	}
	w.Warnings = append(w.Warnings, templates.Adopt(s.all, s.Site, list)...)
	survey := templates.NewSurvey(s.all, s.Site)
	request := e.Request
	whole := c.IfMatch != "" || request.Merged
	c.Set = slices.Clone(c.Set)
	for i := range list {
		w.Warnings = append(w.Warnings, survey.Revise(&list[i], whole)...)
		c.Set[i] = withExceptions(c.Set[i], &list[i])
	}
	return w, nil
}

// concernedBy returns the stored monitors that a write must take into account. The site's other monitors matter only
// for their names, which an edit of some that never had to do with a template does not need.
func concernedBy(written, stored []monitoring.Monitor) []monitoring.Monitor {
	isWritten := map[string]bool{}
	for i := range written {
		if written[i].From != nil {
			return stored
		}
		isWritten[written[i].Name] = true
	}
	var concerned []monitoring.Monitor
	missing := len(isWritten)
	for i := range stored {
		switch m := &stored[i]; {
		case m.From != nil && (isWritten[m.Name] || isWritten[m.From.Former]):
			return stored
		case isWritten[m.Name]:
			missing--
			fallthrough
		case m.From != nil:
			concerned = append(concerned, *m)
		}
	}
	if missing > 0 {
		return stored
	}
	return concerned
}

// addDisplaced adds the templates' monitors that have given up their names to the plan of the write that took them.
func (e Editor) addDisplaced(ctx context.Context, p *plan, w *templates.Writes) error {
	o := e.newOverlay(e.Replica.Machine.Index(), futago.RepositoryChange{})
	if err := o.add(p.batch, resource.Outcome{}, nil); err != nil {
		return err
	}
	options := resource.Change{MayWrite: e.Request.MayWrite, By: e.By}
	err := o.addWrites(ctx, w, options)
	p.batch = o.batch
	return err
}

// withExceptions returns a monitor's JSON with the uses, overrides and origin of m, if they differ from its own.
// Everything else stays as the client wrote it, so that validation sees its mistakes.
func withExceptions(doc json.RawMessage, m *monitoring.Monitor) json.RawMessage {
	var fields map[string]json.RawMessage
	var sent monitoring.Monitor
	if json.Unmarshal(doc, &fields) != nil || json.Unmarshal(doc, &sent) != nil || fields == nil {
		return doc
	}
	addsOverrides := len(m.Overrides) > len(sent.Overrides)
	addsOrigin := m.From != nil && (sent.From == nil || sent.From.Template != m.From.Template || sent.From.Former != m.From.Former)
	hasUses := m.Uses != nil || sent.Uses != nil
	if !addsOverrides && !addsOrigin && !hasUses {
		return doc
	}
	if addsOverrides {
		fields["overrides"], _ = json.Marshal(m.Overrides) // they came from JSON
	}
	if addsOrigin {
		fields["from"], _ = json.Marshal(m.From)
	}
	fields["uses"], _ = json.Marshal(m.Uses)
	revised, _ := json.Marshal(fields)
	return revised
}
