package objectapi

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/resource/warning"
	"github.com/futago/futago/internal/site/service"
)

// checkTriggerStarts refuses a trigger that adds or changes a start which the account could not ask for itself.
func (v limited) checkTriggerStarts(ctx context.Context, a service.Actor, t futago.Trigger) error {
	refusal := v.jobs.MayStart(ctx, t.Start.Unit)
	if futago.CodeOf(refusal) != futago.CodeForbidden {
		return refusal
	}
	refusal = fmt.Errorf("trigger %s: this would start a job: %w", t.Name, refusal)
	// Only a dry run can compare sealed variables.
	recorder := &effect.Recorder{WantsFields: true}
	dry := resource.WithRequest(effect.WithRecorder(ctx, recorder), &resource.Request{DryRun: true, Assumed: resource.RequestOf(ctx).Assumed})
	dry = warning.WithReceiver(dry, func(string) {}) // the write itself gives them
	if _, err := v.next.SetTriggers(dry, a, []futago.Trigger{t}); err != nil {
		return err
	}
	changesStart := func(f effect.Field) bool {
		disables := f.Path == "disabled" && t.Disabled
		return !disables && f.Path != "description" && f.Path != "revision"
	}
	for _, c := range recorder.Report.Changes {
		if c.Effect != effect.Changed || slices.ContainsFunc(c.Fields, changesStart) {
			return refusal
		}
		if slices.ContainsFunc(c.Fields, func(f effect.Field) bool { return f.Path == "disabled" }) {
			request := resource.RequestOf(ctx)
			request.Notes = append(request.Notes, fact.Text(inputfact.CannotEnableAgain.New(v.Role.Name, t.Name, t.Start.Unit)))
		}
	}
	return nil
}

// checkRouteStarts refuses a route that adds or changes a way to a channel which the account could not fire itself.
func (v limited) checkRouteStarts(ctx context.Context, doc json.RawMessage) error {
	if v.Role.Grants("channels", access.Write) { // it can start any unit through them
		return nil
	}
	var next, old alert.Route
	if err := json.Unmarshal(doc, &next); err != nil {
		return futago.Errorf(futago.CodeInvalid, "the route is not valid").Wrap(err)
	}
	if err := readStored(ctx, v.next, alert.Routes, next.Name, &old); err != nil {
		return err
	}
	names := slices.Clone(next.Channels)
	for _, step := range next.Escalate {
		names = append(names, step.Channels...)
	}
	for _, name := range names {
		same, err := sameJSON(towards(old, name), towards(next, name))
		if err == nil && !same {
			err = v.mayFire(ctx, name)
		}
		if err != nil {
			return fmt.Errorf("route %s: %w", next.Name, err)
		}
	}
	return nil
}

// towards returns the part of a route that decides what one channel gets, and when.
func towards(r alert.Route, channel string) alert.Route {
	only := func(names []string) []string {
		return access.Filter(names, func(n string) bool { return n == channel })
	}
	steps := r.Escalate
	r.Description, r.Channels, r.Escalate = "", only(r.Channels), nil
	for _, step := range steps {
		step.Channels = only(step.Channels)
		if len(step.Channels) > 0 {
			r.Escalate = append(r.Escalate, step)
		}
	}
	return r
}

// sameJSON compares routes as they are stored, where an empty list equals a missing one.
func sameJSON(a, b alert.Route) (bool, error) {
	first, err := json.Marshal(a)
	if err != nil {
		return false, err
	}
	second, err := json.Marshal(b)
	return bytes.Equal(first, second), err
}

// mayFire refuses a job channel or a command channel that the account could not test.
func (v limited) mayFire(ctx context.Context, channel string) error {
	var c notify.Channel
	if err := readStored(ctx, v.next, notify.Channels, channel, &c); err != nil {
		return err
	}
	if c.Command != nil && !v.Role.Grants("channels", access.Operate) {
		return fmt.Errorf("this would run a command: %w", v.Role.Deny("operate channels"))
	}
	if c.Job != nil {
		if err := v.jobs.MayStart(ctx, c.Job.Unit); err != nil {
			return fmt.Errorf("this would start a job: %w", err)
		}
	}
	return nil
}

// readStored leaves the value as it is if the object does not exist.
func readStored[T any](ctx context.Context, from service.Objects, k *resource.Declaration[T], name string, value *T) error {
	stored, err := from.GetObject(ctx, k, name)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return nil
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(stored.Value, value)
}
