package catalog

import (
	"context"
	"encoding/json"
	"reflect"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/calendar/sitezone"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/jobtext"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/text/human"
	"github.com/futago/futago/internal/text/lazy"
)

// findings is what the status has to say of one stored object. Most have none.
type findings struct {
	// fault is why it would be refused if it were new.
	fault *futago.Fact
	// unknownOrigin is set for a monitor whose name fits several templates.
	unknownOrigin *futago.Fact
	unfit         *resource.Link
	// unreadableSecret and passwordInCommand say that it has one.
	unreadableSecret, passwordInCommand bool
	// listsTargets marks a scrape of listed targets, whose state other objects may look for in vain.
	listsTargets bool
}

// examiner judges objects against one state of all that they depend on.
type examiner struct {
	replica   *task.Replica
	nodes     *node.Index
	calendars *task.Calendars
	site      sitezone.Zone
}

// commandField spares the decoding of objects without a command.
var commandField = lazy.MustCompile(`"(?:command|script)":`)

// examine finds nothing in an object that cannot be decoded. The check of references reports that.
func (e examiner) examine(ctx context.Context, k resource.Kind, d record.Doc) (f findings, err error) {
	f.unreadableSecret = hasUnreadableSecret(d.Value, e.replica.Keys)
	v := reflect.New(k.Type())
	if d.Value == nil || json.Unmarshal(d.Value, v.Interface()) != nil {
		return f, nil //nolint:nilerr // as documented
	}
	f.passwordInCommand = commandField().Match(d.Value) && resource.CheckCommands(v) != nil
	var mistakes []*futago.Fact
	switch object := v.Interface().(type) {
	case *monitoring.Monitor:
		mistakes, f.listsTargets = faultsOf(monitoring.Monitors, object), listsTargets(object)
		if object.From != nil && len(object.From.Candidates) > 0 {
			f.unknownOrigin = clusterfact.OriginUnknown.New(d.Name, human.Few(object.From.Candidates))
		}
	case *eventrule.Rule:
		mistakes = faultsOf(eventrule.Rules, object)
	case *alert.Route:
		mistakes = faultsOf(alert.Routes, object)
	case *alert.Silence:
		mistakes = faultsOf(alert.Silences, object)
	case *templates.Template:
		mistakes = faultsOf(templates.Templates, object)
	case *futago.JobUnit:
		mistakes, err = e.examineUnit(ctx, object)
	case *futago.Trigger:
		mistakes, f.unfit, err = e.examineTrigger(ctx, object)
	}
	if len(mistakes) > 0 {
		f.fault = jobfact.Mistake.New(k.Describe().Name, d.Name, mistakes[0])
	}
	return f, err
}

// faultsOf returns those of an object that is still in effect.
func faultsOf[T any](k *resource.Declaration[T], object *T) (facts []*futago.Fact) {
	if k.Ended != nil && k.Ended(object, time.Now()) {
		return nil
	}
	for _, fault := range k.Faults(object) {
		facts = append(facts, fact.Sentence(fault))
	}
	return facts
}

// examineUnit also names the jobs whose course the upgrade to 0.9.0 has changed, until their conditions confirm one.
func (e examiner) examineUnit(ctx context.Context, u *futago.JobUnit) ([]*futago.Fact, error) {
	mistakes := jobtext.Mistakes(u, jobtext.LacksShell(e.nodes))
	earlier, found, err := jobtext.EarlierUses.Get(ctx, e.replica.Records(), string(u.ID))
	if !found || err != nil {
		return mistakes, err
	}
	for _, use := range jobtext.ImpliedUses(u) {
		if slices.Contains(earlier, use) {
			mistakes = append(mistakes, jobfact.NowNeedsFinder.New(use.Job, use.Finder))
		}
	}
	return mistakes, nil
}

func (e examiner) examineTrigger(ctx context.Context, t *futago.Trigger) (mistakes []*futago.Fact, link *resource.Link, _ error) {
	doc, err := e.replica.Records().Get(ctx, kinds.JobUnits.Class, string(t.Start.Unit))
	if err != nil {
		return nil, nil, err
	}
	var u futago.JobUnit
	_ = json.Unmarshal(doc, &u) // the check of references reports one that is missing or unreadable
	if links := unfit(*t, u, e.calendars.Compiled); links != nil {
		link = &links[0]
	}
	if t.Schedule == nil {
		return nil, link, nil
	}
	if x, invalid := trigger.New(e.site.Trigger(*t), e.calendars.Compiled); invalid == nil {
		mistakes = x.Mistakes(t, u, e.site, time.Now())
	}
	return mistakes, link, nil
}
