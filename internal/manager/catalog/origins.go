package catalog

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
)

// originsRecorded has the document markName once the origins are stored. Releases 0.7.0 and 0.8.0 write and read it too.
const (
	originsRecorded record.Class[bool] = "template origins"
	markName        string             = "recorded"
)

// RecordOrigins stores the template of each monitor and dependency from before 0.7.0, as inferred from its name.
var RecordOrigins = task.Migration{Name: "template origins", Version: clusterversion.Floor, Run: func(ctx context.Context, m task.Migrating) error {
	return editorOf(m).RecordOrigins(ctx)
}}

// adoptDependencies gives an origin to each new dependency that an earlier release has written for a template.
func (e Editor) adoptDependencies(ctx context.Context, k resource.Kind, c *resource.Change) error {
	if k != alert.Dependencies || len(c.Set) == 0 {
		return nil
	}
	s, err := e.readSite(ctx, e.Replica.Machine.Index())
	if err != nil {
		return err
	}
	sent := make([]alert.Dependency, len(c.Set))
	for i, doc := range c.Set {
		_ = json.Unmarshal(doc, &sent[i]) // planning reports an invalid one
	}
	adopted := slices.Clone(sent)
	templates.AdoptDependencies(s.Site, adopted)
	c.Set = slices.Clone(c.Set)
	for i, d := range adopted {
		var fields map[string]json.RawMessage
		if d.From != sent[i].From && json.Unmarshal(c.Set[i], &fields) == nil {
			fields["from"], _ = json.Marshal(d.From) // both came from JSON
			c.Set[i], _ = json.Marshal(fields)
		}
	}
	return nil
}

// RecordOrigins stores the inferred origins. It overwrites no edit, because apply refuses a batch if the configuration has changed since.
func (e Editor) RecordOrigins(ctx context.Context) error {
	b, err := record.Begin(ctx, e.Replica.Records(), record.Configuration)
	if err != nil {
		return err
	}
	_, recorded, err := originsRecorded.Get(ctx, e.Replica.Records(), markName)
	if err != nil || recorded {
		return err
	}
	docs, err := e.inferredOrigins(ctx)
	if err != nil {
		return err
	}
	mark := record.Doc{Class: string(originsRecorded), Name: markName, Value: json.RawMessage("true")}
	return e.rewriteAll(ctx, b, append(docs, mark))
}

// inferredOrigins returns the stored monitors and dependencies that gain an origin, with it.
func (e Editor) inferredOrigins(ctx context.Context) ([]record.Doc, error) {
	r := e.Replica.Records()
	own, err := templates.Templates.All(ctx, r)
	if err != nil {
		return nil, err
	}
	stored := templates.Site{Index: e.Replica.Machine.Index()}
	if stored.Monitors, err = monitoring.Monitors.All(ctx, r); err != nil {
		return nil, err
	}
	if stored.Dependencies, err = alert.Dependencies.All(ctx, r); err != nil {
		return nil, err
	}
	inferred := stored.InferOrigins(own)
	var b record.Batch
	for i, m := range inferred.Monitors {
		if m.From == stored.Monitors[i].From {
			continue
		}
		if err := monitoring.Monitors.Records().Put(&b, m.Name, m); err != nil {
			return nil, err
		}
	}
	for i, d := range inferred.Dependencies {
		if d.From == stored.Dependencies[i].From {
			continue
		}
		if err := alert.Dependencies.Records().Put(&b, d.Name, d); err != nil {
			return nil, err
		}
	}
	return b.Writes, nil
}
