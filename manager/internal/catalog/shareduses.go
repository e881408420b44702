package catalog

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/resource"
)

// keepUses lets a write of a template's shared monitor leave the nodes alone that it does not name.
// A patch and a write with If-Match build on the stored list, so they are taken as they are. A new monitor
// from an earlier release gets its origin. It returns warnings.
func (e Editor) keepUses(ctx context.Context, k resource.Kind, c *resource.Change) (notes []string, _ error) {
	if k != monitoring.Monitors || len(c.Set) == 0 {
		return nil, nil
	}
	list := make([]monitoring.Monitor, len(c.Set))
	for i, doc := range c.Set {
		_ = json.Unmarshal(doc, &list[i]) // planning reports an invalid one
	}
	s, err := readSite(ctx, e.Replica.Records(), e.Replica.Machine.Index(private.Key{}), e.version())
	if err != nil {
		return nil, err
	}
	if templates.Recorded(s.all) {
		templates.Adopt(s.all, s.Site, list)
	}
	survey := templates.NewSurvey(s.all, s.Site)
	request := resource.RequestOf(ctx)
	whole := c.IfMatch != "" || request.Merged || request.ListsAllUses
	c.Set = slices.Clone(c.Set)
	for i := range list {
		notes = append(notes, survey.Revise(&list[i], whole)...)
		c.Set[i] = withExceptions(c.Set[i], &list[i])
	}
	return notes, nil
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
	addsOrigin := m.From != nil && sent.From == nil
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
