package jobservice

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/text/credential"
)

// AddJob creates a unit and its trigger in one change. What exists with the same definition stays as it is.
func (s Service) AddJob(ctx context.Context, actor service.Actor, add batch.Addition) (added batch.Added, _ error) {
	rest, env := credential.CutAssignments(add.Command)
	if len(env) > 0 {
		maps.Copy(env, add.Env)
		add.Command, add.Env = rest, env
	}
	if add.IfBusy == batch.SkipIfBusy && add.Cron == "" {
		return added, futago.Errorf(futago.CodeInvalid, "if_busy: skip needs a schedule")
	}
	unit, err := s.unitOf(ctx, &add)
	if err != nil {
		return added, err
	}
	units := []futago.JobUnit{unit}
	doubts, err := s.setUnits(ctx, actor, units, func(ctx context.Context) error {
		if err := cmp.Or(s.refuseOtherUnit(ctx, unit), s.refuseUnknownPlace(ctx, add.On)); err != nil {
			return err
		}
		return s.addTrigger(ctx, actor.Request, &add, &added)
	})
	if err != nil {
		return batch.Added{}, err
	}
	added.Doubts = append(append([]string{}, doubts...), cronWarningsOf(add.Trigger())...)
	if added.Channels, err = s.failureRecipients(ctx, &add); err != nil {
		added.Channels, added.Doubts = []string{}, append(added.Doubts, "cannot check who is notified: "+err.Error())
	}
	return added, nil
}

// unitOf returns the unit of an addition. If it exists, it keeps what an earlier release has written for the
// same request, and the addition takes its time zone.
func (s Service) unitOf(ctx context.Context, add *batch.Addition) (futago.JobUnit, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return futago.JobUnit{}, err
	}
	site, errSite := replica.Zone(ctx)
	takesTurns, err := scheduler.HasSafeDefaults(ctx, replica)
	stored, _ := s.sealedUnit(ctx, add.Name) // a new unit has none
	if site.Or(add.TimeZone) == site.Or(stored.TimeZone) && stored.ID != "" {
		add.TimeZone = stored.TimeZone
	}
	u := add.Unit()
	u.Alone = u.Alone || stored.Alone || !takesTurns
	if len(stored.Jobs) == 1 && stored.Jobs[0].Run != nil {
		u.Jobs[0].Run.Strict = stored.Jobs[0].Run.Strict
	}
	return u, cmp.Or(errSite, err)
}

func cronWarningsOf(t *futago.Trigger) []string {
	if t == nil {
		return nil
	}
	return cronWarnings(t.Schedule.Cron)
}

// refuseOtherUnit fails if a unit's ID is taken by another definition.
func (s Service) refuseOtherUnit(ctx context.Context, u futago.JobUnit) error {
	stored, err := s.sealedUnit(ctx, u.ID)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return nil
	}
	resource.ReplaceValue(reflect.ValueOf(&stored), func(sealed string) string { return s.secrets().open(sealed, false) })
	stored.Revision = 0
	if err == nil && !sameJSON(stored, u) {
		return futago.Errorf(futago.CodeConflict, "unit %s exists with another definition", u.ID).WithAction("change it with futago job edit %s, or choose another name", u.ID)
	}
	return err
}

// refuseUnknownPlace fails if an addition's command has nowhere to run.
func (s Service) refuseUnknownPlace(ctx context.Context, on string) error {
	nodes, err := s.Repository(ctx)
	id := futago.FacilityID(on)
	if err != nil || !id.Valid() { // the unit's own check judges any other text
		return err
	}
	_, isNode := nodes.Node(id)
	_, isScope := nodes.Scope(id)
	if !isNode && !isScope {
		return futago.Errorf(futago.CodeInvalid, "on: there is no node or scope %q", on)
	}
	return nil
}

// addTrigger has the addition's trigger set along with its unit, unless it exists, and notes its next start.
func (s Service) addTrigger(ctx context.Context, request *resource.Request, add *batch.Addition, added *batch.Added) error {
	request.Along = nil
	t := add.Trigger()
	if t == nil {
		return nil
	}
	w, err := s.surroundingsOf(ctx, nil)
	if err != nil {
		return err
	}
	w.units = []futago.JobUnit{add.Unit()}
	x, err := w.fit(*t)
	if err == nil {
		err = w.checkSkipping(t)
	}
	if err != nil {
		return fmt.Errorf("trigger %s: %w", t.Name, err)
	}
	stored, err := s.Trigger(ctx, t.Name)
	if futago.CodeOf(err) == futago.CodeNotFound {
		doc, err := json.Marshal(t)
		request.Along = []resource.Objects{{Kind: kinds.Triggers, Set: []json.RawMessage{doc}}}
		added.Next, _ = x.Outlook(futago.TriggerState{}, s.Env.Now())
		if added.Next.IsZero() {
			return futago.Errorf(futago.CodeInvalid, "cron: it is not due within ten years")
		}
		return err
	}
	added.Disabled, stored.Disabled, stored.Paused, stored.Revision = stored.Disabled, false, false, 0
	if err == nil && !sameJSON(stored, *t) {
		return futago.Errorf(futago.CodeConflict, "trigger %s exists with another definition", t.Name).
			WithAction("change it with futago trigger edit %[1]s, and its job with futago job edit %[1]s", t.Name)
	}
	if !added.Disabled {
		added.Next, _ = x.Outlook(futago.TriggerState{}, s.Env.Now())
	}
	return err
}

func sameJSON[T futago.JobUnit | futago.Trigger](a, b T) bool {
	first, errFirst := json.Marshal(a)
	second, errSecond := json.Marshal(b)
	return errFirst == nil && errSecond == nil && bytes.Equal(first, second)
}

// failureRecipients returns the channels that would be notified if the added job failed on all its nodes.
func (s Service) failureRecipients(ctx context.Context, add *batch.Addition) ([]string, error) {
	routes, errRoutes := service.All(ctx, serve.Objects{Host: s.Host}, alert.Routes)
	channels, errChannels := service.All(ctx, serve.Objects{Host: s.Host}, notify.Channels)
	nodes, err := s.Repository(ctx)
	if err := cmp.Or(errRoutes, errChannels, err); err != nil {
		return nil, err
	}
	failure := alert.Alert{Source: alert.FromSystem, Name: ledger.JobFailed, Key: string(add.Name)}
	failure.Priority = alert.Critical
	failure.Affects.Nodes = nodes.Nodes(futago.FacilityID(add.On))
	config := alert.Config{Routes: routes, Nodes: nodes, Traits: map[string]alert.Traits{}}
	for i := range channels {
		config.Traits[channels[i].Name] = channels[i].Traits()
	}
	return config.Recipients(&failure, s.Env.Now()), nil
}
